// Emulator: owns a server's fault rules and performance profiles, and injects them into the request
// pipeline.
//
// Thread rule: any thread.
#pragma once

#include "common/gateway/fault_injector.h"
#include "common/gateway/faults/faults.h"
#include "common/gateway/faults/profiles.h"

namespace strata::faults {

// The header by which a request names one of Google's retry tests.
inline constexpr std::string_view kRetryTestHeader = "x-retry-test-id";

class Emulator final : public gateway::FaultInjector {
 public:
  // retry_tests: whether kRetryTestHeader is honoured.
  Emulator(std::vector<ApiNames> apis, bool retry_tests)
      : profiles(apis), faults(std::move(apis)), retry_tests_(retry_tests) {}

  [[nodiscard]] std::unique_ptr<gateway::FaultPlan> plan_for(http::Exchange& exchange,
                                                             async::ByteSource& body,
                                                             bool within) override;

  // Called at startup. choices: each "NAME" or "BUCKET=NAME"; definitions: JSON, or empty.
  [[nodiscard]] Status choose_profiles(const std::vector<std::string>& choices,
                                       std::string_view definitions);
  // Removes all rules and restores the startup profiles.
  void reset();
  // Adds "faults" and "object_profiles".
  void describe(nlohmann::json& status) const;

  Profiles profiles;
  Faults faults;

 private:
  const bool retry_tests_;
};

// Formats the members that describe() added. Empty if no rule or profile is active.
[[nodiscard]] std::string emulation_text(const nlohmann::json& status);

}  // namespace strata::faults
