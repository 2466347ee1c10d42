// The parsed and validated options of a crash test.
#pragma once

#include <chrono>

#include "blockdev/crash_test/crash_test.h"
#include "blockdev/crash_test/passes.h"

namespace strata::crash_test {

struct CrashSettings {
  VolumeSpec volume;      // to record; a replay has its recording's
  std::string no_mounts;  // why no filesystem can be mounted, or empty
  bool posix = false;     // that pass runs, unless the workload turns out to write to a bare disk
  std::vector<Pass> disk_passes;
  FailOn fail_on = FailOn::kPosix;
  uint64_t states = 0;
  uint64_t seed = 0;
  uint64_t limit_bytes = 0;
  std::chrono::milliseconds timeout{};
};

// no_mounts: why this process cannot mount, or empty.
[[nodiscard]] Result<CrashSettings> parse_settings(const CrashArguments& arguments,
                                                   const std::string& no_mounts);

}  // namespace strata::crash_test
