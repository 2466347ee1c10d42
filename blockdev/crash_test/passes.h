// The passes of a crash test. Each records the workload in a way that exposes other bugs.
#pragma once

#include <string_view>
#include <vector>

#include "blockdev/crash_test/recording.h"

namespace strata::crash_test {

enum class Pass : uint8_t {
  kPlain,          // the filesystem as the user mounts it
  kSyscalls,       // the filesystem is synced between the workload's system calls
  kNoAutoDaAlloc,  // ext4 does not write a file's data early when it is renamed or truncated
  kPosix,          // no disk: a model of a folder loses what the system calls did not sync
};

// Which failures fail the test.
enum class FailOn : uint8_t { kPosix, kFilesystem };

[[nodiscard]] std::string_view pass_name(Pass pass);
// list: names with commas between them; empty: all that apply to the volume. kInvalidArgument for
// a pass that is unknown, repeated or does not apply.
[[nodiscard]] Result<std::vector<Pass>> choose_passes(std::string_view list,
                                                      const VolumeSpec& volume);
// The user's volume as the pass records it.
[[nodiscard]] VolumeSpec volume_for(Pass pass, VolumeSpec volume);
// The pass that records such a volume.
[[nodiscard]] Pass pass_of(const VolumeSpec& volume);
// How many states the pass checks if it runs at `index`. noauto_da_alloc records much the same as
// plain, so after another pass it gets half.
[[nodiscard]] uint64_t states_for(Pass pass, size_t index, uint64_t states);
// For the same reason it has a seed of its own.
[[nodiscard]] uint64_t seed_for(Pass pass, uint64_t seed);

}  // namespace strata::crash_test
