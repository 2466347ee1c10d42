// Creates the FaultPlan that applies fault rules and profiles to one request.
#pragma once

#include "common/gateway/fault_injector.h"
#include "common/gateway/faults/faults.h"
#include "common/gateway/faults/profiles.h"

namespace strata::faults {

// Everything referenced here outlives the plan.
struct PlanInputs {
  Faults& faults;
  Profiles& profiles;
  http::Exchange& exchange;
  async::ByteSource& body;
  bool within = false;                // the request is part of a batch
  const std::string* test = nullptr;  // the retry test that it names
};

[[nodiscard]] std::unique_ptr<gateway::FaultPlan> make_fault_plan(const PlanInputs& inputs);

}  // namespace strata::faults
