// Creates the FaultPlan that applies a trial to one request.
#pragma once

#include <memory>

#include "common/gateway/fault_test/trial.h"
#include "common/gateway/faults/emulator.h"

namespace strata::fault_test {

// The emulator's rules apply to every request but the chosen one, and its profiles to all. The
// references outlive the plan; the last three arguments are those of FaultInjector::plan_for().
[[nodiscard]] std::unique_ptr<gateway::FaultPlan> make_trial_plan(std::shared_ptr<Trial> trial,
                                                                  faults::Emulator& emulator,
                                                                  http::Exchange& exchange,
                                                                  async::ByteSource& body,
                                                                  bool within);

}  // namespace strata::fault_test
