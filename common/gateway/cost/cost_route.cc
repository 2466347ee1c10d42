// Dispatches the /v1/cost routes.
#include "common/gateway/cost/cost_route.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::cost {

gateway::ControlRoute cost_route(Meter& meter, Prices prices, CollectUsage collect_usage) {
  return [&meter, prices = std::move(prices), collect_usage = std::move(collect_usage)](
             const std::string& method, const std::string& path,
             const std::string& /*body*/) -> gateway::ControlResponse {
    const std::string rest = path.substr(std::string_view(kCostPath).size());
    if (!rest.empty() && rest != "/mark" && rest != "/traffic") {
      return gateway::control_error(Error(Code::kNotFound, "the cost meter has no " + path));
    }
    if (const std::string takes = rest == "/mark" ? "POST" : "GET"; method != takes) {
      return gateway::control_error(Error(Code::kUnsupported, path + " takes " + takes));
    }
    if (rest == "/mark") {
      meter.mark();
      return {200, "{}"};
    }
    const Reading traffic = meter.read();
    if (!rest.empty()) return {200, codec::dump_json(make_bill(prices, traffic, nullptr))};
    Usage usage(prices);
    const Status taken = collect_usage(usage);
    if (!taken.ok()) return gateway::control_error(taken.error());
    return {200, codec::dump_json(make_bill(prices, traffic, &usage))};
  };
}

}  // namespace strata::cost
