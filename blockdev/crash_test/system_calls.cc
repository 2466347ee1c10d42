// The table of calls that change files, the BPF program made from it, and the lookup of a waiting
// call's files through /proc.
#include "blockdev/crash_test/system_calls.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <filesystem>
#include <vector>

#include "common/base/escape.h"

namespace strata::crash_test {
namespace {

#if defined(__x86_64__)
constexpr uint32_t kAuditArchitecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
constexpr uint32_t kAuditArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr uint32_t kAuditArchitecture = 0;
#endif

// Older headers lack the first five, and <linux/fs.h> clashes with the C library's headers.
constexpr uint32_t kWaitKillable = 1U << 5;         // SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
constexpr uint32_t kSetListenerFlags = 0x40082104;  // SECCOMP_IOCTL_NOTIF_SET_FLAGS
constexpr uint64_t kSyncWakeUp = 1;                 // SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP
constexpr int kOpenat2 = 437;
constexpr int kFchmodat2 = 452;
constexpr uint32_t kCloneFile = 0x40049409;   // FICLONE
constexpr uint32_t kCloneRange = 0x4020940d;  // FICLONERANGE
constexpr size_t kShownNameBytesMax = 200;    // four of them, escaped, fit into a step's text

constexpr int kNoArgument = -1;

// Which arguments name a file: a descriptor, a path, or a path below a descriptor.
struct FileArguments {
  int descriptor = kNoArgument;
  int path = kNoArgument;
};

struct FileCall {
  int number = 0;
  std::string_view name;  // variants of a call share one
  FileArguments file;
  FileArguments second = {};
  int open_flags = kNoArgument;  // it is stopped only if they create or truncate
  bool follows_link = false;
};

constexpr FileArguments path_in(int argument) {
  return {kNoArgument, argument};
}

constexpr auto kFileCalls = std::to_array<FileCall>({
    {SYS_write, "write", {0}},
    {SYS_pwrite64, "write", {0}},
    {SYS_writev, "write", {0}},
    {SYS_pwritev, "write", {0}},
    {SYS_pwritev2, "write", {0}},
    {SYS_sendfile, "sendfile", {0}},
    {SYS_splice, "splice", {2}},
    {SYS_copy_file_range, "copy_file_range", {2}},
    {SYS_ioctl, "clone", {0}},
    {SYS_fallocate, "fallocate", {0}},
    {SYS_ftruncate, "truncate", {0}},
    {SYS_truncate, "truncate", path_in(0), {}, kNoArgument, true},
    {SYS_openat, "open", {0, 1}, {}, 2, true},
    {kOpenat2, "open", {0, 1}, {}, kNoArgument, true},
    {SYS_mknodat, "mknod", {0, 1}},
    {SYS_mkdirat, "mkdir", {0, 1}},
    {SYS_unlinkat, "unlink", {0, 1}},
    {SYS_renameat2, "rename", {0, 1}, {2, 3}},
    {SYS_linkat, "link", {0, 1}, {2, 3}},
    {SYS_symlinkat, "symlink", {1, 2}},
    {SYS_fchmod, "chmod", {0}},
    {SYS_fchmodat, "chmod", {0, 1}, {}, kNoArgument, true},
    {kFchmodat2, "chmod", {0, 1}, {}, kNoArgument, true},
    {SYS_fchown, "chown", {0}},
    {SYS_fchownat, "chown", {0, 1}},
    {SYS_utimensat, "utimens", {0, 1}},
    {SYS_fsetxattr, "setxattr", {0}},
    {SYS_setxattr, "setxattr", path_in(0), {}, kNoArgument, true},
    {SYS_lsetxattr, "setxattr", path_in(0)},
    {SYS_fremovexattr, "removexattr", {0}},
    {SYS_removexattr, "removexattr", path_in(0), {}, kNoArgument, true},
    {SYS_lremovexattr, "removexattr", path_in(0)},
#ifdef SYS_renameat
    {SYS_renameat, "rename", {0, 1}, {2, 3}},
#endif
#ifdef SYS_open  // arm64 has only the forms with a descriptor
    {SYS_open, "open", path_in(0), {}, 1, true},
    {SYS_creat, "creat", path_in(0), {}, kNoArgument, true},
    {SYS_mknod, "mknod", path_in(0)},
    {SYS_mkdir, "mkdir", path_in(0)},
    {SYS_rmdir, "rmdir", path_in(0)},
    {SYS_unlink, "unlink", path_in(0)},
    {SYS_rename, "rename", path_in(0), path_in(1)},
    {SYS_link, "link", path_in(0), path_in(1)},
    {SYS_symlink, "symlink", path_in(1)},
    {SYS_chmod, "chmod", path_in(0), {}, kNoArgument, true},
    {SYS_chown, "chown", path_in(0), {}, kNoArgument, true},
    {SYS_lchown, "chown", path_in(0)},
#endif
});

sock_filter bpf_load(size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<uint32_t>(offset)};
}

// The low half, on these little-endian machines.
sock_filter bpf_load_argument(int argument) {
  return bpf_load(offsetof(seccomp_data, args) + sizeof(uint64_t) * static_cast<size_t>(argument));
}

// Skips `if_true` or `if_false` instructions.
sock_filter bpf_test(uint16_t test, uint32_t value, size_t if_true, size_t if_false) {
  return {static_cast<uint16_t>(BPF_JMP | test | BPF_K), static_cast<uint8_t>(if_true),
          static_cast<uint8_t>(if_false), value};
}

std::vector<sock_filter> filter_program() {
  constexpr sock_filter kAllow{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW};
  constexpr sock_filter kStop{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_USER_NOTIF};
  std::vector<sock_filter> out = {bpf_load(offsetof(seccomp_data, arch)),
                                  bpf_test(BPF_JEQ, kAuditArchitecture, 1, 0), kAllow,
                                  bpf_load(offsetof(seccomp_data, nr))};
  for (const FileCall& call : kFileCalls) {
    std::vector<sock_filter> body = {kStop};
    if (call.open_flags != kNoArgument) {
      body = {bpf_load_argument(call.open_flags), bpf_test(BPF_JSET, O_CREAT | O_TRUNC, 0, 1),
              kStop, kAllow};
    } else if (call.number == SYS_ioctl) {
      body = {bpf_load_argument(1), bpf_test(BPF_JEQ, kCloneFile, 1, 0),
              bpf_test(BPF_JEQ, kCloneRange, 0, 1), kStop, kAllow};
    }
    out.push_back(bpf_test(BPF_JEQ, static_cast<uint32_t>(call.number), 0, body.size()));
    out.insert(out.end(), body.begin(), body.end());
  }
  out.push_back(kAllow);
  return out;
}

// Reads the caller's memory. The result is shorter where that ends, and empty if it is unreadable.
std::string caller_memory(const seccomp_notif& call, uint64_t address, size_t length) {
  std::string out(length, '\0');
  const iovec here{out.data(), out.size()};
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is another process's
  const iovec there{reinterpret_cast<void*>(address), out.size()};
  const ssize_t got = process_vm_readv(static_cast<pid_t>(call.pid), &here, 1, &there, 1, 0);
  out.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)));
  return out;
}

// A path by which this process reaches the file that the caller names.
std::string path_through_proc(const seccomp_notif& call, const FileArguments& file) {
  std::string path;
  if (file.path != kNoArgument) path = caller_memory(call, call.data.args[file.path], PATH_MAX);
  path.resize(std::min(path.find('\0'), path.size()));
  if (path.starts_with('/')) return fmt::format("/proc/{}/root{}", call.pid, path);
  const int descriptor =
      file.descriptor == kNoArgument ? AT_FDCWD : static_cast<int>(call.data.args[file.descriptor]);
  const std::string start = descriptor == AT_FDCWD
                                ? fmt::format("/proc/{}/cwd", call.pid)
                                : fmt::format("/proc/{}/fd/{}", call.pid, descriptor);
  return path.empty() ? start : start + "/" + path;
}

std::optional<std::string> name_in_folder(const seccomp_notif& call, const FileArguments& file,
                                          bool follows_link, const WatchedFolder& folder) {
  std::string path = path_through_proc(call, file);
  while (path.ends_with('/')) path.pop_back();
  const bool is_descriptor =
      std::ranges::count(path, '/') == 4 && path.starts_with(fmt::format("/proc/{}/fd/", call.pid));
  UniqueFd found(
      open(path.c_str(), O_PATH | O_CLOEXEC | (follows_link || is_descriptor ? 0 : O_NOFOLLOW)));
  std::string new_name;
  if (!found.valid()) {  // the call may be about to make it
    new_name = path.substr(path.rfind('/'));
    found.reset(open(path.substr(0, path.rfind('/')).c_str(), O_PATH | O_CLOEXEC));
  }
  struct stat info{};
  if (!found.valid() || fstat(found.get(), &info) != 0) return std::nullopt;
  std::error_code ignored;
  std::string name =
      std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", found.get()), ignored);
  name += new_name;
  // A subvolume of btrfs has another device, and a bind mount has another path.
  if (name.starts_with(folder.path + "/")) {
    name.erase(0, folder.path.size() + 1);
  } else if (info.st_dev != folder.device) {
    return std::nullopt;
  }
  if (name == folder.path) name = ".";
  if (name.size() > kShownNameBytesMax) name.replace(0, name.size() - kShownNameBytesMax, "...");
  return escape_text(name);
}

uint64_t open_flags_of(const seccomp_notif& call, const FileCall& known) {
  if (known.open_flags != kNoArgument) return call.data.args[known.open_flags];
  uint64_t flags = 0;  // the first field of openat2's open_how
  caller_memory(call, call.data.args[2], sizeof flags)
      .copy(reinterpret_cast<char*>(&flags), sizeof flags);
  return flags;
}

}  // namespace

Result<UniqueFd> intercept_file_changes() {
  if (kAuditArchitecture == 0) {
    return Error(Code::kUnsupported, "system calls are intercepted only on x86-64 and arm64");
  }
  std::vector<sock_filter> filter = filter_program();
  const sock_fprog program{static_cast<uint16_t>(filter.size()), filter.data()};
  // Before Linux 5.19 a signal can interrupt the whole wait, and not only its first moment.
  for (const uint32_t wait : {kWaitKillable, 0U}) {
    // Without SPEC_ALLOW some kernels turn on mitigations that slow the workload down.
    const auto flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW | wait;
    UniqueFd listener(
        static_cast<int>(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program)));
    if (listener.valid()) {
      // Since Linux 6.6 the caller and the listener can hand the processor straight to each other.
      (void)ioctl(listener.get(), kSetListenerFlags, kSyncWakeUp);
      return listener;
    }
    if (errno != EINVAL) break;
  }
  return errno_error(errno, "intercepting system calls with seccomp");
}

std::optional<std::string> describe_call(const seccomp_notif& call, const WatchedFolder& folder) {
  const auto* const known = std::ranges::find(kFileCalls, call.data.nr, &FileCall::number);
  if (known == kFileCalls.end()) return std::nullopt;
  const std::optional<std::string> name =
      name_in_folder(call, known->file, known->follows_link, folder);
  if (known->second.path != kNoArgument) {
    const std::optional<std::string> second = name_in_folder(call, known->second, false, folder);
    if (!second) return std::nullopt;
    return fmt::format("{}({}, {})", known->name, name.value_or("..."), *second);
  }
  if (!name) return std::nullopt;
  if (known->name != "open") return fmt::format("{}({})", known->name, *name);
  const uint64_t flags = open_flags_of(call, *known);
  if ((flags & (O_CREAT | O_TRUNC)) == 0) return std::nullopt;
  return fmt::format("open({}, {})", *name, (flags & O_TRUNC) != 0 ? "O_TRUNC" : "O_CREAT");
}

}  // namespace strata::crash_test
