// Creates a FaultPlan per request while any rule or profile is active.
#include "common/gateway/faults/emulator.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/gateway/faults/fault_plan.h"

namespace strata::faults {

std::unique_ptr<gateway::FaultPlan> Emulator::plan_for(http::Exchange& exchange,
                                                       async::ByteSource& body, bool within) {
  const std::string* const test =
      retry_tests_ ? exchange.request().headers.find(kRetryTestHeader) : nullptr;
  if (!faults.any() && !profiles.any() && test == nullptr) return nullptr;
  return make_fault_plan({faults, profiles, exchange, body, within, test});
}

Status Emulator::choose_profiles(const std::vector<std::string>& choices,
                                 std::string_view definitions) {
  if (!definitions.empty()) {
    const Result<nlohmann::json> given = codec::parse_json(definitions, codec::kJsonBytesMax);
    const Status defined = given.ok() ? profiles.define(*given) : given.error();
    if (!defined.ok()) return defined.error().with_context("--profile-file");
  }
  for (const std::string& choice : choices) {
    const size_t equals = choice.find('=');
    const Status used = equals == std::string::npos
                            ? profiles.use(std::string(kEveryBucket), choice)
                            : profiles.use(choice.substr(0, equals), choice.substr(equals + 1));
    if (!used.ok()) return used.error().with_context("--object-profile");
  }
  profiles.save_as_initial();
  return {};
}

void Emulator::reset() {
  faults.remove([](const Fault& /*fault*/) { return true; });
  profiles.reset();
}

std::string emulation_text(const EmulationStatus& status) {
  std::string out = status.object_profiles.empty() ? "" : "object profiles\n";
  for (const auto& [bucket, name] : status.object_profiles) {
    out += fmt::format("  {:<11}  {}\n", bucket == kEveryBucket ? "all buckets" : bucket, name);
  }
  const std::string rules = faults_text(status.faults);
  return rules.empty() ? out : out + "fault rules\n" + rules;
}

}  // namespace strata::faults
