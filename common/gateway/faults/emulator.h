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

struct EmulationStatus {
  std::vector<FaultInfo> faults;
  ProfilesInUse object_profiles;
  JSON_FIELDS(EmulationStatus, faults, object_profiles)
};

class Emulator final : public gateway::FaultInjector {
 public:
  // retry_tests: whether kRetryTestHeader is honoured.
  Emulator(gateway::OperationList operations, bool retry_tests)
      : profiles(operations), faults(std::move(operations)), retry_tests_(retry_tests) {}

  [[nodiscard]] std::unique_ptr<gateway::FaultPlan> plan_for(http::Exchange& exchange,
                                                             async::ByteSource& body,
                                                             bool within) override;

  // Called at startup. choices: each "NAME" or "BUCKET=NAME"; definitions: JSON, or empty.
  [[nodiscard]] Status choose_profiles(const std::vector<std::string>& choices,
                                       std::string_view definitions);
  // Removes all rules and restores the startup profiles.
  void reset();
  [[nodiscard]] EmulationStatus status() const { return {faults.describe(), profiles.in_use()}; }

  Profiles profiles;
  Faults faults;

 private:
  const bool retry_tests_;
};

// Empty if no rule or profile is active.
[[nodiscard]] std::string emulation_text(const EmulationStatus& status);

}  // namespace strata::faults
