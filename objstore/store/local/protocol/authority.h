// Authority: decides from the drives' logs whether a start knows every acknowledged write, and
// which drive has it.
//
// For each placement, the complete drive with the highest position is authoritative. It has every
// acknowledged write, because that needs a write quorum and every drive in service, and because
// each drive applies a prefix of the changes meant for it.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace strata::store::local {

// What a member reports at a start. Lists of these are indexed by member.
struct LogState {
  bool lost = false;
  bool usable = false;   // its drive is in service
  bool filling = false;  // incomplete: never authoritative, filled while the store serves
  // An earlier start or return found that the others make up for it.
  bool excused = false;
  bool doubtful = false;      // its log is damaged, or it is an unnamed copy; implies `filling`
  bool unnamed_copy = false;  // an older copy that `--accept-loss` does not name
  uint64_t position = 0;
  uint64_t agreed = 0;
  uint64_t log_start = 0;

  [[nodiscard]] bool is_complete() const noexcept { return usable && !filling; }
  // Absent, empty or doubtful: no union is made with it or without it.
  [[nodiscard]] bool needs_operator() const noexcept {
    return !lost && (!usable || doubtful || position == 0);
  }
};
using LogStates = std::span<const LogState>;

// Sets `filling` on the drives whose log is empty although the store may have served.
void distrust_empty_logs(std::span<LogState> logs, size_t replicas);

// Whether the complete drives have every acknowledged write. With one copy any will do: the data of
// the others is unavailable until they return.
[[nodiscard]] bool knows_everything(LogStates logs, size_t replicas);
// Whether that still holds while this member is filled.
[[nodiscard]] bool can_do_without(LogStates logs, size_t replicas, size_t member);

// Of these members of a placement, the complete ones with the highest position, in the same order.
[[nodiscard]] std::vector<size_t> authorities_among(LogStates logs, std::vector<size_t> members);

// The complete members that are behind another, in the order in which to bring them up. The one
// furthest behind is first: if it is an older copy, no other may be given up for it.
[[nodiscard]] std::vector<size_t> lagging_members(LogStates logs);

// Whether catching up a member could skip an acknowledged write that only lost or absent drives
// have. Only a stored branch (branch.h) would show that later, so a start without one is refused.
[[nodiscard]] bool may_skip_a_write(LogStates logs, size_t replicas);

// Whether an incomplete drive may have an acknowledged write that no complete one has, since it
// shared that with lost drives.
[[nodiscard]] bool has_last_holder(LogStates logs, size_t replicas);

// Whether the union of what the drives hold is all that remains: no drive is to be waited for, and
// salvages, older copies or losses have left too few complete ones.
[[nodiscard]] bool needs_union(LogStates logs, size_t replicas);

}  // namespace strata::store::local
