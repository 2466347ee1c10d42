// The fault rules and profiles in a saved state.
//
// Thread rule: any thread.
#pragma once

#include <vector>

#include "common/gateway/faults/emulator.h"

namespace strata::faults {

struct SavedRule {
  FaultInfo info{};
  Origin origin{};
  JSON_FIELDS(SavedRule, required(info), origin)
};

struct SavedEmulation {
  std::vector<SavedRule> rules{};
  ProfileList profiles{};
  JSON_FIELDS(SavedEmulation, rules, profiles)
};

[[nodiscard]] SavedEmulation save_emulation(const Emulator& emulator);
// Replaces all rules and profiles. A rule goes on from its saved counts. kInvalidArgument for one
// that this server would refuse; a part may be in effect then.
[[nodiscard]] Status restore_emulation(Emulator& emulator, const SavedEmulation& saved);
// Gives that error, and changes nothing.
[[nodiscard]] Status check_emulation(const Emulator& emulator, const SavedEmulation& saved);

}  // namespace strata::faults
