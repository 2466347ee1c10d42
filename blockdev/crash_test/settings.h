// The parsed and validated options of a crash test.
#pragma once

#include <chrono>
#include <optional>

#include "blockdev/crash_test/crash_test.h"
#include "blockdev/crash_test/passes.h"
#include "blockdev/crash_test/states.h"

namespace strata::crash_test {

struct CrashSettings {
  VolumeSpec volume;  // to record; a replay has its recording's
  std::vector<Pass> passes;
  uint64_t states = 0;
  uint64_t seed = 0;
  uint64_t limit_bytes = 0;
  std::chrono::milliseconds timeout{};
  std::optional<CrashState> state;
};

// no_mounts: why this process cannot mount, or empty.
[[nodiscard]] Result<CrashSettings> parse_settings(const CrashArguments& arguments,
                                                   const std::string& no_mounts);

}  // namespace strata::crash_test
