// The result of a crash test, for people and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/crash_test/states.h"

namespace strata::crash_test {

struct FailedState {
  CrashState state;
  std::string what;  // "the checker exited with status 1"
  std::string output;
  std::optional<std::string> last_mark;
  size_t unflushed = 0;
  std::vector<LostWrite> lost;
};

struct CrashReport {
  std::string recording;  // its path
  uint64_t states = 0;    // checked, the failed one included
  bool exhausted = false;
  std::vector<double> ready_seconds;  // for each state: until the checker could begin
  std::optional<FailedState> failed;
};

// "120 writes, 40 flushes and 20 marks"
[[nodiscard]] std::string describe_workload(const Recording& recording);
[[nodiscard]] std::string report_text(const CrashReport& report);
[[nodiscard]] std::string report_json(const CrashReport& report, const Recording& recording);

}  // namespace strata::crash_test
