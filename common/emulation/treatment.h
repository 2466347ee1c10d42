// Creates the FaultPlan that applies fault rules and profiles to one request.
#pragma once

#include "common/emulation/faults.h"
#include "common/emulation/profiles.h"
#include "common/front/rules.h"

namespace strata::emulation {

// Everything referenced here outlives the plan.
struct Arrival {
  Faults& faults;
  Profiles& profiles;
  http::Exchange& exchange;
  async::ByteSource& body;
  bool within = false;                // the request is part of a batch
  const std::string* test = nullptr;  // the retry test that it names
};

[[nodiscard]] std::unique_ptr<front::Treatment> make_treatment(const Arrival& arrival);

}  // namespace strata::emulation
