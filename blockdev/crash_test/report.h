// The result of a crash test, for people and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/crash_test/file_changes.h"
#include "blockdev/crash_test/model/diagnosis.h"
#include "blockdev/crash_test/passes.h"
#include "blockdev/crash_test/states.h"
#include "common/base/deadline.h"

namespace strata::crash_test {

enum class Cause : uint8_t {
  kUnknown,
  kLostWrites,  // the checker passes if the disk keeps all writes up to the cut
  kMoment,      // it fails then too
  kFilesystem,  // the filesystem cannot be mounted, or reports damage to itself
};

struct FailedState {
  std::string state;           // its name
  std::string all_kept_state;  // that of the same cut with nothing lost
  std::string what;            // "the checker exited with status 1"
  std::string output;
  std::optional<std::string> last_mark;
  size_t unflushed = 0;
  std::vector<LostWrite> lost;
  std::optional<Step> step;  // the cut fell there, with nothing lost
  Cause cause = Cause::kUnknown;
  std::optional<FileChanges> files;
  std::string why_no_files;            // the comparison's error
  std::optional<Diagnosis> diagnosis;  // only in the pass posix
  std::string why_no_diagnosis;
};

struct WorkloadCounts {
  int64_t writes = 0;  // in the pass posix, changes of any kind
  int64_t flushes = 0;
  size_t marks = 0;
  uint64_t recording_bytes = 0;
};

struct PassReport {
  Pass pass = Pass::kPlain;
  std::string recording;  // its path
  VolumeSpec volume;
  WorkloadCounts workload;
  std::vector<std::string> unseen;  // sentences on what the recording lacks
  bool missed_calls = false;        // files changed without a traced call
  std::string assumed;              // one on what counted as durable without a promise
  uint64_t states = 0;              // checked, the failed one included
  bool exhausted = false;
  std::vector<double> ready_seconds;  // for each state: until the checker could begin
  std::vector<std::string> skipped;   // states in which the filesystem broke itself
  std::string first_skip_output;
  std::optional<FailedState> failed;
  std::string error;  // why the pass could not be done

  void add_ready_time(SteadyTime start) {
    ready_seconds.push_back(
        std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count());
  }
};

// What real filesystems made of a program that has failed in the pass posix.
enum class SecondOpinion : uint8_t { kNotTried, kPassed, kFailed };

// It has at least one pass.
struct CrashReport {
  std::optional<PassReport> posix;
  std::vector<PassReport> on_disk;  // all that were planned
  FailOn fail_on = FailOn::kPosix;
  std::string recording;    // where that of shown() is kept
  std::string why_no_disk;  // why `on_disk` is empty
  bool replayed = false;    // the states of one recording were picked

  // Null if there is none.
  [[nodiscard]] const PassReport* failed_on_disk() const;
  [[nodiscard]] bool posix_failed() const { return posix && posix->failed; }
  [[nodiscard]] SecondOpinion second_opinion() const;
  // Why a failure of the pass posix counts even with FailOn::kFilesystem; else empty.
  [[nodiscard]] std::string_view why_not_excused() const;
  // The pass that fails the test, or else the first. In both cases those on a disk come first.
  [[nodiscard]] const PassReport& shown() const;
  [[nodiscard]] bool passed() const { return !shown().failed; }
  // After a failure on a disk, its number among all states there. Else those of shown().
  [[nodiscard]] uint64_t states() const;
  // The command that gives the failed state again.
  [[nodiscard]] std::string replay_command() const;
  // In the order in which they ran.
  [[nodiscard]] std::vector<const PassReport*> all_passes() const;
};

// A line for each thing that the pass has not seen.
[[nodiscard]] std::string unseen_text(const PassReport& pass);
[[nodiscard]] std::string report_text(const CrashReport& report);
[[nodiscard]] std::string report_json(const CrashReport& report);

}  // namespace strata::crash_test
