// Lists folders and digests files.
#include "strata/fault_test/file_walk.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "common/base/unique_fd.h"

namespace strata::app {

std::string entry_path(std::string_view folder, std::string_view name) {
  return std::string(folder).append(folder.empty() || folder == "/" ? "" : "/").append(name);
}

std::optional<FileStatus> link_status(const std::string& path) {
  FileStatus status{};
  if (lstat(path.c_str(), &status) != 0) return std::nullopt;
  return status;
}

std::vector<std::string> names_in_folder(const std::string& folder) {
  std::vector<std::string> names;
  DIR* const listing = opendir(folder.c_str());
  if (listing == nullptr) return names;
  while (const dirent* const entry = readdir(listing)) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
    if (names.size() > fault_test::kItemsMax) break;
  }
  closedir(listing);
  std::ranges::sort(names);
  return names;
}

Status walk_files(const std::string& root, const std::string& path, const FileVisitor& see) {
  for (std::vector<std::string> left{path}; !left.empty();) {
    const std::string next = std::move(left.back());
    left.pop_back();
    const std::string whole = entry_path(root, next);
    const std::optional<FileStatus> status = link_status(whole);
    if (!status) continue;
    TRY_ASSIGN(const bool enters, see(next, *status));
    if (!enters || !S_ISDIR(status->st_mode)) continue;
    for (const std::string& name : names_in_folder(whole)) left.push_back(entry_path(next, name));
  }
  return {};
}

std::optional<fault_test::Item> read_file_item(const std::string& path, std::string name,
                                               fault_test::ItemKind kind) {
  const std::optional<FileStatus> status = link_status(path);
  if (!status || !(S_ISREG(status->st_mode) || S_ISLNK(status->st_mode))) return std::nullopt;
  fault_test::Item item{.kind = kind, .name = std::move(name)};
  item.stamp = static_cast<uint64_t>(status->st_ctim.tv_sec) * 1'000'000'000 +
               static_cast<uint64_t>(status->st_ctim.tv_nsec);
  if (S_ISLNK(status->st_mode)) {
    std::error_code gone;
    item.metadata["the link's target"] = std::filesystem::read_symlink(path, gone).string();
    return item;
  }
  if ((status->st_mode & S_IXUSR) != 0) item.metadata["executable"] = "yes";
  item.bytes = static_cast<uint64_t>(status->st_size);
  const UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  if (!file.valid() || item.bytes > fault_test::kItemReadBytesMax) return item;
  fault_test::ContentReader reader(item);
  std::string piece(std::min<uint64_t>(item.bytes, 256 * kKiB), '\0');
  for (uint64_t done = 0; done < item.bytes;) {
    const ssize_t count = read(file.get(), piece.data(), piece.size());
    if (count <= 0) return item;
    reader.add({piece.data(), static_cast<size_t>(count)});
    done += static_cast<uint64_t>(count);
  }
  reader.finish();
  return item;
}

Error too_many_files_to_compare() {
  return {Code::kTooLarge,
          fmt::format("at most {} files are compared; use fewer, or --run and --check",
                      fault_test::kItemsMax)};
}

}  // namespace strata::app
