// Renders the server's readiness as JSON for /v1/health.
#include "strata/control/control_health.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {

ControlRoute health_route(std::function<Readiness()> readiness) {
  return [readiness = std::move(readiness)](const std::string& method, const std::string&,
                                            const std::string&) {
    if (method != "GET") return control_error(Error(Code::kUnsupported, "health takes GET"));
    const Readiness now = readiness();
    return ControlResponse{200, codec::dump_json({{"ready", now.ready},
                                                  {"state", now.why},
                                                  {"drives_away", now.drives_away},
                                                  {"volumes_failed", now.volumes_failed}})};
  };
}

}  // namespace strata::app
