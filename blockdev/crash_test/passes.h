// The passes of a crash test. Each records the workload anew, in a way that exposes other bugs.
#pragma once

#include <string_view>
#include <vector>

#include "blockdev/crash_test/recording.h"

namespace strata::crash_test {

enum class Pass : uint8_t {
  kPlain,          // the filesystem as the user mounts it
  kSyscalls,       // the filesystem is synced between the workload's system calls
  kNoAutoDaAlloc,  // ext4 does not write a file's data early when it is renamed or truncated
};

[[nodiscard]] std::string_view pass_name(Pass pass);
// list: names with commas between them; empty: all that apply to the volume. kInvalidArgument for
// a pass that is unknown, repeated or does not apply.
[[nodiscard]] Result<std::vector<Pass>> choose_passes(std::string_view list,
                                                      const VolumeSpec& volume);
// The user's volume as the pass records it.
[[nodiscard]] VolumeSpec volume_for(Pass pass, VolumeSpec volume);
// The pass that records such a volume.
[[nodiscard]] Pass pass_of(const VolumeSpec& volume);
// How many of the states left the pass at `index` of `count` gets: the first half, the others
// equal parts.
[[nodiscard]] uint64_t share_of_states(uint64_t left, size_t index, size_t count);

}  // namespace strata::crash_test
