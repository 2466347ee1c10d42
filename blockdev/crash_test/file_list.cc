// Walks a folder tree into a FileList, and saves and loads the list.
#include "blockdev/crash_test/file_list.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <memory>
#include <vector>

#include "common/base/digest/crc32c.h"
#include "common/base/escape.h"
#include "common/base/unique_fd.h"
#include "common/base/zeros.h"

namespace strata::crash_test {
namespace {

// No two names give the same text.
std::string listed_name(std::string_view name) {
  std::string out;
  for (const char c : name) out += c == '\\' ? std::string("\\x5c") : std::string(1, c);
  return escape_text(out);
}

int open_quietly(int parent, const std::string& name, int flags) {
  flags |= O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
  const int file = openat(parent, name.c_str(), flags | O_NOATIME);
  return file < 0 && errno == EPERM ? openat(parent, name.c_str(), flags) : file;
}

class FileWalk {
 public:
  explicit FileWalk(const ListLimits& limits) : left_(limits), buffer_(kMiB) {}

  FileList run(const std::string& folder) && {
    visit(AT_FDCWD, folder, ".", 0);
    return std::move(files_);
  }

 private:
  void visit(int parent, const std::string& name, const std::string& path, uint64_t depth) {
    FileInfo& file = files_[path];
    struct stat info{};
    if (fstatat(parent, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) {
      file.error = errno;
      return;
    }
    file.mode = info.st_mode;
    file.inode = info.st_ino;
    file.changed_ns = info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec;
    if (S_ISDIR(info.st_mode)) {
      if (depth < left_.depth) visit_entries(parent, name, path, depth, file);
      return;
    }
    if (S_ISREG(info.st_mode) || S_ISLNK(info.st_mode)) {
      file.size = static_cast<uint64_t>(info.st_size);
    }
    if (file.size > 0 && left_.content_bytes > 0) {
      S_ISLNK(info.st_mode) ? read_target(parent, name, file) : read_content(parent, name, file);
    }
    file.complete = file.read_bytes == file.size;
  }

  void visit_entries(int parent, const std::string& name, const std::string& path, uint64_t depth,
                     FileInfo& folder) {
    const int descriptor = open_quietly(parent, name, O_DIRECTORY);
    const std::unique_ptr<DIR, int (*)(DIR*)> entries(
        descriptor < 0 ? nullptr : fdopendir(descriptor), closedir);
    if (!entries) {
      folder.error = errno;
      if (descriptor >= 0) close(descriptor);
      return;
    }
    const std::string prefix = path == "." ? "" : path + "/";
    for (const std::string& entry : names_in(*entries, prefix.size(), folder)) {
      visit(descriptor, entry, prefix + listed_name(entry), depth + 1);
    }
  }

  // Sorted, so that two states spend the limits on the same files.
  std::vector<std::string> names_in(DIR& entries, size_t prefix_bytes, FileInfo& folder) {
    std::vector<std::string> names;
    while (true) {
      errno = 0;
      const dirent* const entry = readdir(&entries);
      if (entry == nullptr) {
        folder.error = errno;
        folder.complete = errno == 0;
        break;
      }
      const std::string_view name = entry->d_name;
      if (name == "." || name == "..") continue;
      if (left_.files == 0 || left_.names_bytes < prefix_bytes + name.size()) break;
      --left_.files;
      left_.names_bytes -= prefix_bytes + name.size();
      names.emplace_back(name);
    }
    std::ranges::sort(names);
    return names;
  }

  void take_bytes(ssize_t got, FileInfo& file) {
    if (got < 0) file.error = errno;
    if (got <= 0) return;
    const Bytes bytes = Bytes(buffer_).first(static_cast<size_t>(got));
    file.zeroes = (file.read_bytes == 0 || file.zeroes) && is_zero(bytes);
    file.checksum = digest::crc32c(bytes, file.checksum);
    file.read_bytes += bytes.size();
    left_.content_bytes -= std::min<uint64_t>(left_.content_bytes, bytes.size());
  }

  void read_target(int parent, const std::string& name, FileInfo& link) {
    char* const into = reinterpret_cast<char*>(buffer_.data());
    take_bytes(readlinkat(parent, name.c_str(), into, buffer_.size()), link);
  }

  void read_content(int parent, const std::string& name, FileInfo& file) {
    const UniqueFd content(open_quietly(parent, name, 0));
    if (!content.valid()) {
      file.error = errno;
      return;
    }
    const uint64_t wanted = std::min({file.size, left_.file_bytes, left_.content_bytes});
    for (ssize_t got = 1; got > 0 && file.read_bytes < wanted;) {
      got = read(content.get(), buffer_.data(),
                 std::min<uint64_t>(buffer_.size(), wanted - file.read_bytes));
      take_bytes(got, file);
    }
  }

  ListLimits left_;
  ByteVector buffer_;
  FileList files_;
};

}  // namespace

FileList list_files(const std::string& folder, const ListLimits& limits) {
  return FileWalk(limits).run(folder);
}

Status save_file_list(const FileList& files, const std::string& path) {
  std::ofstream out(path);
  for (const auto& [name, file] : files) {
    out << fmt::format("{} {} {} {} {} {} {:d} {:d} {} {}\n", file.mode, file.size, file.inode,
                       file.changed_ns, file.read_bytes, file.checksum, file.zeroes, file.complete,
                       file.error, name);
  }
  if (!out.flush()) return errno_error(errno, "writing " + path);
  return {};
}

Result<FileList> load_file_list(const std::string& path) {
  std::ifstream in(path);
  FileList files;
  FileInfo file;
  for (std::string name; in >> file.mode >> file.size >> file.inode >> file.changed_ns >>
                         file.read_bytes >> file.checksum >> file.zeroes >> file.complete >>
                         file.error;) {
    std::getline(in.ignore(1), name);
    files[name] = file;
  }
  if (!in.eof() || !files.contains(".")) return Error(Code::kIo, "cannot read " + path);
  return files;
}

}  // namespace strata::crash_test
