// Compares the files of a crash state with those of the disk without a cut.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/crash_test/file_list.h"

namespace strata::crash_test {

// In the order of a report: damage first, and then what an early cut explains by itself.
enum class Change : uint8_t { kUnreadable, kEmpty, kShort, kDifferent, kMissing, kExtra };
[[nodiscard]] std::string_view change_name(Change change);

struct FileChange {
  std::string path;
  Change change = Change::kDifferent;
  std::string detail;  // "2 B without the cut"; may be empty
  std::optional<uint64_t> size;
  std::optional<uint64_t> uncut_size;
  bool by_lost_writes = false;  // the file is another one if all writes are kept
};

inline constexpr size_t kFileChangesMax = 1000;

struct FileChanges {
  std::vector<FileChange> files;  // the first kFileChangesMax; those of lost writes come first
  uint64_t count = 0;
  bool complete = true;  // false: a limit or an error kept something from being compared
};

// all_kept: the files of the same cut with no write lost, or null. A file that a list may have
// left out is never called missing or extra.
[[nodiscard]] FileChanges compare_files(const FileList& state, const FileList& uncut,
                                        const FileList* all_kept = nullptr);

// Whether the filesystem reported damage to its own structures.
[[nodiscard]] bool shows_broken_filesystem(const FileList& files);
// Whether two lists of one mount prove that nothing was changed between them.
[[nodiscard]] bool proves_untouched(const FileList& before, const FileList& after);

}  // namespace strata::crash_test
