// The result of a crash test, for people and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/crash_test/file_changes.h"
#include "blockdev/crash_test/passes.h"
#include "blockdev/crash_test/states.h"

namespace strata::crash_test {

enum class Cause : uint8_t {
  kUnknown,
  kLostWrites,  // the checker passes if the disk keeps all writes up to the cut
  kMoment,      // it fails then too
  kFilesystem,  // the filesystem cannot be mounted, or reports damage to itself
};

struct FailedState {
  CrashState state;
  std::string what;  // "the checker exited with status 1"
  std::string output;
  std::optional<std::string> last_mark;
  size_t unflushed = 0;
  std::vector<LostWrite> lost;
  std::optional<Step> step;  // the cut fell there, with nothing lost
  Cause cause = Cause::kUnknown;
  std::optional<FileChanges> files;
  std::string why_no_files;  // the comparison's error
};

struct PassReport {
  Pass pass = Pass::kPlain;
  uint64_t states = 0;  // checked, the failed one included
  bool exhausted = false;
  std::vector<CrashState> skipped;  // the filesystem broke itself there
  std::string first_skip_output;
  std::string error;  // why the workload could not be recorded
};

struct CrashReport {
  std::string recording;           // its path
  std::vector<PassReport> passes;  // all that were planned
  Pass failed_pass = Pass::kPlain;
  std::vector<double> ready_seconds;  // for each state: until the checker could begin
  std::optional<FailedState> failed;
  bool replayed = false;  // the states of one recording were picked

  // After a failure its number among all states. Else those of the first pass, as --states counts.
  [[nodiscard]] uint64_t states() const;
};

// "120 writes, 40 flushes and 20 marks"
[[nodiscard]] std::string describe_workload(const Recording& recording);
// recording: the one that failed, else the first.
[[nodiscard]] std::string report_text(const CrashReport& report, const Recording& recording);
[[nodiscard]] std::string report_json(const CrashReport& report, const Recording& recording);

}  // namespace strata::crash_test
