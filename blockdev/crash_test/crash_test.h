// The entry point of `strata crash-test`, which records a workload's writes and checks the
// states that a power cut could leave. See docs/reference/crash-test.md.
#pragma once

#include <string>

#include "common/runtime/harness/output.h"

namespace strata::crash_test {

// The options as the user wrote them; empty: not given.
struct CrashArguments {
  std::string setup;
  std::string run;
  std::string check;
  std::string filesystem;
  std::string mount_options;
  std::string passes;
  std::string fail_on;
  std::string size;
  std::string sector_size = "4096";
  std::string states = "100";
  std::string seed = "1";
  std::string timeout = "10m";
  std::string recording;
  std::string recording_limit = "4G";
  std::string replay;
  std::string state;
  bool json = false;
};

// Returns the exit status: 0 if every state passed, 1 if one failed or the test could not be done,
// 2 for wrong arguments. It forks: no thread may have been started.
[[nodiscard]] int run_crash_test(const CrashArguments& arguments, const harness::Output& output);

// A crash test starts the program again as `strata crash-test-subprocess JOB`, which must call
// run_subprocess() and exit with its result.
inline constexpr const char* kSubprocessCommand = "crash-test-subprocess";
[[nodiscard]] int run_subprocess(const std::string& job, const harness::Output& output);

}  // namespace strata::crash_test
