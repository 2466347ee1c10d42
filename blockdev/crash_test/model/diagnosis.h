// Finds out why the checker fails after a cut, and says what to change in the program.
#pragma once

#include <functional>

#include "blockdev/crash_test/model/folder_model.h"

namespace strata::crash_test {

enum class Flaw : uint8_t { kFileNotSynced, kFolderNotSynced, kNotAtomic, kTornWrite };
// "file_not_synced", "folder_not_synced", "not_atomic" or "torn_write"
[[nodiscard]] std::string_view flaw_name(Flaw flaw);

// Its texts are safe to print.
struct Diagnosis {
  Flaw flaw = Flaw::kNotAtomic;
  FolderCut cut;        // an early one that loses little, and in which the checker has failed
  std::string path;     // what to sync, or what was changed
  std::string finding;  // "`conf` was renamed into `dir`, but `dir` was not synced before mark 3"
  std::string remedy;   // whole sentences
  std::vector<std::string> calls;  // lines: the calls around it, with what was lost and the cut
};

// Runs the checker after that cut. True if it fails.
using FailsAfter = std::function<Result<bool>(const FolderCut&)>;

// The checker has failed after `cut`. The number of further runs grows with the logarithm of
// the workload's length. kUnsupported if a change that was not traced may be the reason.
[[nodiscard]] Result<Diagnosis> diagnose_cut(const FolderModel& model, const FolderCut& cut,
                                             const FailsAfter& fails);

}  // namespace strata::crash_test
