// Sorts the differences between two file lists into missing, empty, short, different and extra.
#include "blockdev/crash_test/file_changes.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "common/base/parse.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kChangeNames[] = {"unreadable", "empty",   "short",
                                             "different",  "missing", "extra"};

struct Difference {
  Change change = Change::kDifferent;
  std::string detail;
};

const FileInfo* find_file(const FileList& files, const std::string& path) {
  const auto found = files.find(path);
  return found == files.end() ? nullptr : &found->second;
}

// For a path that is not in the list: the nearest folder above it tells whether it was left out.
bool is_surely_absent(const FileList& files, std::string path) {
  while (path != ".") {
    const size_t slash = path.rfind('/');
    path = slash == std::string::npos ? "." : path.substr(0, slash);
    if (const FileInfo* const above = find_file(files, path)) {
      return S_ISDIR(above->mode) ? above->complete : above->mode != 0;
    }
  }
  return false;
}

std::string kind_or_size(const FileInfo& file) {
  if (S_ISREG(file.mode)) return format_size(file.size);
  if (S_ISDIR(file.mode)) return "a folder";
  return S_ISLNK(file.mode) ? "a symbolic link" : "a special file";
}

// format_size() rounds, so two sizes that differ may look alike.
std::string both_sizes(const FileInfo& file, const FileInfo& uncut) {
  const bool alike = kind_or_size(file) == kind_or_size(uncut);
  return fmt::format("{}; {} without the cut",
                     alike ? fmt::format("{} B", file.size) : kind_or_size(file),
                     alike ? fmt::format("{} B", uncut.size) : kind_or_size(uncut));
}

std::optional<Difference> compare_present(const FileInfo& file, const FileInfo& uncut) {
  if (uncut.error != 0) return std::nullopt;
  if ((file.mode & S_IFMT) != (uncut.mode & S_IFMT)) {
    return Difference{Change::kDifferent, both_sizes(file, uncut)};
  }
  if (S_ISREG(file.mode) && file.size != uncut.size) {
    if (file.size == 0) return Difference{Change::kEmpty, kind_or_size(uncut) + " without the cut"};
    return Difference{file.size < uncut.size ? Change::kShort : Change::kDifferent,
                      both_sizes(file, uncut)};
  }
  if (file.size != uncut.size ||
      (file.read_bytes == uncut.read_bytes && file.checksum != uncut.checksum)) {
    if (S_ISLNK(file.mode)) return Difference{Change::kDifferent, "another target"};
    return Difference{
        Change::kDifferent,
        kind_or_size(file) + (file.zeroes && file.complete ? " of zeroes" : " with other content")};
  }
  if (file.mode == uncut.mode) return std::nullopt;
  return Difference{Change::kDifferent, fmt::format("mode {:o}; {:o} without the cut",
                                                    file.mode & 07777, uncut.mode & 07777)};
}

std::optional<Difference> compare_path(const std::string& path, const FileList& state,
                                       const FileList& uncut) {
  const FileInfo* const file = find_file(state, path);
  const FileInfo* const other = find_file(uncut, path);
  if (file != nullptr && file->error != 0) {
    return Difference{Change::kUnreadable, std::generic_category().message(file->error)};
  }
  if (file != nullptr && other != nullptr) return compare_present(*file, *other);
  if (other != nullptr && is_surely_absent(state, path)) {
    return Difference{Change::kMissing, kind_or_size(*other) + " without the cut"};
  }
  if (file != nullptr && is_surely_absent(uncut, path)) {
    return Difference{Change::kExtra, kind_or_size(*file) + "; absent without the cut"};
  }
  return std::nullopt;
}

std::optional<uint64_t> size_in(const FileList& files, const std::string& path) {
  const FileInfo* const file = find_file(files, path);
  return file != nullptr && S_ISREG(file->mode) ? std::optional(file->size) : std::nullopt;
}

bool is_complete(const FileList& files) {
  return std::ranges::all_of(files, [](const auto& file) { return file.second.complete; });
}

}  // namespace

std::string_view change_name(Change change) {
  return kChangeNames[static_cast<size_t>(change)];
}

FileChanges compare_files(const FileList& state, const FileList& uncut, const FileList* all_kept) {
  FileChanges out;
  const auto compare = [&](const std::string& path) {
    std::optional<Difference> found = compare_path(path, state, uncut);
    if (!found) return;
    out.files.push_back({path, found->change, std::move(found->detail), size_in(state, path),
                         size_in(uncut, path),
                         all_kept != nullptr && compare_path(path, state, *all_kept)});
  };
  for (const auto& [path, file] : state) compare(path);
  for (const auto& [path, file] : uncut) {
    if (!state.contains(path)) compare(path);
  }
  std::ranges::sort(out.files, {}, [](const FileChange& file) {
    return std::tuple(!file.by_lost_writes, file.change, std::string_view(file.path));
  });
  out.count = out.files.size();
  out.files.resize(std::min(out.files.size(), kFileChangesMax));
  out.complete = is_complete(state) && is_complete(uncut);
  return out;
}

// Linux's filesystems report a broken structure as EUCLEAN, and its wrong checksum as EBADMSG.
bool shows_broken_filesystem(const FileList& files) {
  return std::ranges::any_of(files, [](const auto& file) {
    return file.second.error == EUCLEAN || file.second.error == EBADMSG;
  });
}

bool proves_untouched(const FileList& before, const FileList& after) {
  return before == after && std::ranges::all_of(after, [](const auto& file) {
           return file.second.error == 0 && (file.second.complete || !S_ISDIR(file.second.mode));
         });
}

}  // namespace strata::crash_test
