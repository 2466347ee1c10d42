// Reads a thread's files in /proc, and walks its paths.
#include "blockdev/crash_test/trace/stopped_thread.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/statfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>

#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr int kFollowedLinksMax = 40;  // as in Linux

uint64_t leading_number(std::string_view text, int base) {
  uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value, base);
  return value;
}

bool is_in_proc(const HeldFile& file) {
  struct statfs filesystem{};
  return fstatfs(file.descriptor.get(), &filesystem) == 0 && filesystem.f_type == PROC_SUPER_MAGIC;
}

// Removes it from the path, with the slashes around it.
std::string take_component(std::string& path) {
  path.erase(0, path.find_first_not_of('/'));
  std::string name = path.substr(0, path.find('/'));
  path.erase(0, path.find_first_not_of('/', name.size()));
  return name;
}

NamedFile without_parent(HeldFile file) {
  std::string path = file.exists() ? file.path() : "";
  return {.file = std::move(file), .path = std::move(path)};
}

// Root in a container lacks CAP_SYS_PTRACE, and sees another user's process only as that user.
UniqueFd open_as_user(const struct stat& owner, int folder, const std::string& name, int flags) {
  // A change of the user resets both.
  const int dumpable = prctl(PR_GET_DUMPABLE);
  int death_signal = 0;
  prctl(PR_GET_PDEATHSIG, &death_signal);
  const auto group = static_cast<gid_t>(setfsgid(owner.st_gid));
  const auto user = static_cast<uid_t>(setfsuid(owner.st_uid));
  UniqueFd opened(openat(folder, name.c_str(), flags));
  const int error = errno;
  setfsuid(user);
  setfsgid(group);
  prctl(PR_SET_PDEATHSIG, death_signal);
  prctl(PR_SET_DUMPABLE, dumpable);
  errno = error;
  return opened;
}

}  // namespace

UniqueFd StoppedThread::open_in_proc(const std::string& name, int flags, int folder) {
  UniqueFd opened(openat(folder, name.c_str(), flags | O_CLOEXEC));
  const auto refused = [&opened] { return !opened.valid() && (errno == EACCES || errno == EPERM); };
  struct stat owner{};
  if (refused() && geteuid() == 0 && stat(fmt::format("/proc/{}", id_).c_str(), &owner) == 0) {
    opened = open_as_user(owner, folder, name, flags | O_CLOEXEC);
  }
  denied_ = denied_ || refused();
  return opened;
}

UniqueFd StoppedThread::open_own(const std::string& name, int flags) {
  return open_in_proc(fmt::format("/proc/{}/{}", id_, name), flags, AT_FDCWD);
}

std::string StoppedThread::read_own(const std::string& name) {
  const UniqueFd file = open_own(name, O_RDONLY);
  std::string text;
  std::array<char, 4096> part{};
  for (ssize_t got = 0; (got = read(file.get(), part.data(), part.size())) > 0;) {
    text.append(part.data(), static_cast<size_t>(got));
  }
  return text;
}

std::string StoppedThread::memory(uint64_t address, size_t length) {
  const UniqueFd file = open_own("mem", O_RDONLY);
  std::string out;
  while (out.size() < length) {  // in parts, because the length may be absurd
    const size_t done = out.size();
    out.resize(done + std::min<size_t>(length - done, kMiB));
    const ssize_t got =
        pread(file.get(), &out[done], out.size() - done, static_cast<off_t>(address + done));
    out.resize(done + static_cast<size_t>(std::max<ssize_t>(got, 0)));
    if (got <= 0) break;
  }
  return out;
}

std::string StoppedThread::text_at(uint64_t address, size_t length_max) {
  const std::string text = memory(address, length_max);
  return text.substr(0, text.find('\0'));
}

HeldFile StoppedThread::hold_descriptor(int descriptor) {
  return HeldFile(
      open_own(descriptor == AT_FDCWD ? "cwd" : fmt::format("fd/{}", descriptor), O_PATH));
}

NamedFile StoppedThread::file_of(int descriptor) {
  return descriptor < 0 ? NamedFile() : without_parent(hold_descriptor(descriptor));
}

DescriptorState StoppedThread::state_of(int descriptor) {
  const std::string text = read_own(fmt::format("fdinfo/{}", descriptor));
  DescriptorState state;
  for (std::string_view line : split(text, '\n')) {
    const std::string_view label = take_until(line, '\t');
    if (label == "pos:") state.position = leading_number(line, 10);
    if (label == "flags:") state.flags = leading_number(line, 8);
  }
  return state;
}

// These links lead to a file and not to a path, and "self" depends on who asks.
HeldFile StoppedThread::follow_proc_link(const HeldFile& folder, const std::string& name) {
  if (name == "self" || name == "thread-self") return HeldFile(open_own("", O_PATH));
  return HeldFile(open_in_proc(name, O_PATH, folder.descriptor.get()));
}

NamedFile StoppedThread::look_up(int descriptor, std::string path, bool follows_link,
                                 bool in_root) {
  const auto root = [&] {
    return in_root ? hold_descriptor(descriptor) : HeldFile(open_own("root", O_PATH));
  };
  HeldFile at = path.starts_with('/') ? root() : hold_descriptor(descriptor);
  for (int links = 0; at.exists() && !path.empty();) {
    if (!at.is_folder()) return {.unresolved = true};
    std::string name = take_component(path);
    if (name.empty() || name == "." || (name == ".." && at.key() == root().key())) continue;
    HeldFile next = at.child(name);
    const bool is_last = path.empty() && name != "..";
    if (S_ISLNK(next.info.st_mode) && (follows_link || !is_last)) {
      if (++links > kFollowedLinksMax) return {.unresolved = true};
      if (is_in_proc(at)) {
        at = follow_proc_link(at, name);
        continue;
      }
      path = fmt::format("{}/{}", next.link_target(), path);
      if (path.starts_with('/')) at = root();
    } else if (is_last) {
      const std::string above = at.path();
      std::string absolute = fmt::format("{}/{}", above == "/" ? "" : above, name);
      return {std::move(next), std::move(at), std::move(name), std::move(absolute)};
    } else {
      at = std::move(next);
    }
  }
  return at.exists() ? without_parent(std::move(at)) : NamedFile{.unresolved = true};
}

// A line is "START-END rw-s OFFSET DEVICE INODE PATH". On btrfs and overlayfs that device is not
// the one of stat(2).
std::vector<MappedRange> StoppedThread::shared_mappings(uint64_t address, uint64_t length) {
  const std::string text = read_own("maps");
  std::vector<MappedRange> out;
  for (std::string_view line : split(text, '\n')) {
    const uint64_t start = leading_number(take_until(line, '-'), 16);
    const uint64_t first = std::max(start, address);
    const uint64_t end = std::min(leading_number(take_until(line, ' '), 16), address + length);
    if (first >= end || !take_until(line, ' ').ends_with('s')) continue;
    const uint64_t offset = leading_number(take_until(line, ' '), 16);
    take_until(line, ' ');
    const uint64_t inode = leading_number(take_until(line, ' '), 10);
    out.push_back({inode, std::string(trim(line)), offset + first - start, end - first});
  }
  return out;
}

}  // namespace strata::crash_test
