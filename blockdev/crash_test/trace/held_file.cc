// Reaches held files through /proc/self/fd.
#include "blockdev/crash_test/trace/held_file.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

#include "common/base/escape.h"

namespace strata::crash_test {
namespace {

constexpr size_t kShownNameBytesMax = 200;  // four of them, escaped, fit into a step's text

std::string text_of_link(int folder, const std::string& name) {
  std::array<char, PATH_MAX> text{};
  const ssize_t length = readlinkat(folder, name.c_str(), text.data(), text.size());
  return {text.data(), static_cast<size_t>(std::max<ssize_t>(length, 0))};
}

}  // namespace

HeldFile::HeldFile(UniqueFd opened) : descriptor(std::move(opened)) {
  if (exists() && fstat(descriptor.get(), &info) != 0) descriptor.reset();
}

struct stat HeldFile::current_info() const {
  struct stat now{};
  return fstat(descriptor.get(), &now) == 0 ? now : info;
}

std::string HeldFile::path() const {
  return text_of_link(AT_FDCWD, path_in_proc());
}

std::string HeldFile::path_in_proc() const {
  return "/proc/self/fd/" + std::to_string(descriptor.get());
}

std::string HeldFile::link_target() const {
  return S_ISLNK(info.st_mode) ? text_of_link(descriptor.get(), "") : "";
}

HeldFile HeldFile::child(const std::string& name) const {
  return HeldFile(
      UniqueFd(openat(descriptor.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)));
}

HeldFile HeldFile::for_reading() const {
  // With O_NONBLOCK it does not wait for a lease that a stopped process holds.
  constexpr int kFlags = O_RDONLY | O_NONBLOCK | O_CLOEXEC;
  UniqueFd opened(open(path_in_proc().c_str(), kFlags));
  if (!opened.valid() && errno == EACCES) {
    const LentPermission lent(*this, S_IRUSR);
    opened.reset(open(path_in_proc().c_str(), kFlags));
  }
  return HeldFile(std::move(opened));
}

LentPermission::LentPermission(const HeldFile& file, mode_t bits)
    : file_(file),
      mode_(file.current_info().st_mode & ALLPERMS),
      lent_((mode_ & bits) != bits && chmod(file.path_in_proc().c_str(), mode_ | bits) == 0) {}

LentPermission::~LentPermission() {
  if (lent_) (void)chmod(file_.path_in_proc().c_str(), mode_);
}

bool WatchedFolder::holds(std::string_view absolute) const {
  return absolute.starts_with(path) &&
         (absolute.size() == path.size() || absolute[path.size()] == '/');
}

std::string WatchedFolder::shown(std::string absolute) const {
  if (absolute == path) return ".";
  if (holds(absolute)) absolute.erase(0, path.size() + 1);
  if (absolute.size() <= kShownNameBytesMax) return escape_text(absolute);
  return "..." + escape_text(absolute.substr(absolute.size() - kShownNameBytesMax));
}

HeldFile hold_path(const std::string& path) {
  return HeldFile(UniqueFd(open(path.c_str(), O_PATH | O_CLOEXEC)));
}

Result<HeldFile> hold_folder(const std::string& path) {
  HeldFile folder = hold_path(path + "/");
  if (!folder.exists()) return errno_error(errno, "opening " + path);
  if (folder.path().empty()) return Error(Code::kUnsupported, "tracing system calls needs /proc");
  return folder;
}

}  // namespace strata::crash_test
