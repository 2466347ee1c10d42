// The control API of faults and profiles; docs/reference/faults.md and docs/reference/profiles.md
// describe it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/gateway/control_route.h"
#include "common/gateway/faults/emulator.h"

namespace strata::faults {

inline constexpr const char* kFaultsPath = "/v1/faults";
inline constexpr const char* kProfilesPath = "/v1/profiles";

// Returns each route with its path. The emulator outlives the routes.
[[nodiscard]] std::vector<std::pair<std::string, gateway::ControlRoute>> emulation_routes(
    Emulator& emulator);

// A request to one of these routes. below: the rest of the path, without its leading slash.
struct RouteCall {
  const std::string& method;
  std::string below;
  const std::string& body;

  [[nodiscard]] Result<nlohmann::json> json() const;
  // The error for a method or path that is not served.
  [[nodiscard]] Error unserved() const;
};
// retry_tests.cc: Google's; "/v1/retry_test" and "/v1/retry_tests".
[[nodiscard]] Result<nlohmann::json> handle_retry_test(Emulator& emulator, const RouteCall& call);
[[nodiscard]] Result<nlohmann::json> list_retry_tests(Emulator& emulator, const RouteCall& call);
// chaos.cc: LocalStack's; "/v1/chaos".
[[nodiscard]] Result<nlohmann::json> handle_chaos(Emulator& emulator, const RouteCall& call);

}  // namespace strata::faults
