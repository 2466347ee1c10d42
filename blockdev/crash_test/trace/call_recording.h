// Reads the recording of a workload's system calls. docs/internals/recording-format.md has the
// format.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "blockdev/crash_test/model/call_log.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

struct CallRecording {
  // Reads and verifies the whole file. kCorrupt if it is damaged, unfinished or of another kind.
  [[nodiscard]] static Result<CallRecording> open(const std::string& path);

  UniqueFd file;  // FileEvent::position points into it
  uint64_t bytes = 0;
  uint32_t block_bytes = 0;  // writes tear at multiples of this
  // It has no devices, and only its folders have set-user-ID or set-group-ID bits.
  CallLog log;
  std::vector<std::string> unseen;  // what the log lacks: sentences that are safe to print
};

// Whether the file begins like such a recording.
[[nodiscard]] bool is_call_recording(const std::string& path);

}  // namespace strata::crash_test
