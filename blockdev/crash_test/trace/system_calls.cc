// The table of calls, and the BPF program made from it.
#include "blockdev/crash_test/trace/system_calls.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>

namespace strata::crash_test {
namespace {

#if defined(__x86_64__)
constexpr uint32_t kAuditArchitecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
constexpr uint32_t kAuditArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr uint32_t kAuditArchitecture = 0;
#endif

// Older headers lack these.
constexpr uint32_t kWaitKillable = 1U << 5;         // SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
constexpr uint32_t kSetListenerFlags = 0x40082104;  // SECCOMP_IOCTL_NOTIF_SET_FLAGS
constexpr uint64_t kSyncWakeUp = 1;                 // SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP
constexpr int kFchmodat2 = 452;
constexpr int kSetxattrat = 463;

constexpr FileArguments path_in(int argument) {
  return {kNoArgument, argument};
}
constexpr FileArguments kFollowedPath{kNoArgument, 0, true};
constexpr FileArguments kFollowedPathAt{0, 1, true};

// sync_file_range is not among them: it makes nothing durable.
constexpr auto kFileCalls = std::to_array<FileCall>({
    {SYS_write, "write", CallKind::kWrite, {0}},
    {SYS_pwrite64, "write", CallKind::kWrite, {0}},
    {SYS_writev, "write", CallKind::kWrite, {0}},
    {SYS_pwritev, "write", CallKind::kWrite, {0}},
    {SYS_pwritev2, "write", CallKind::kWrite, {0}, {}, 5},
    {SYS_sendfile, "sendfile", CallKind::kWrite, {0}},
    {SYS_splice, "splice", CallKind::kWrite, {2}},
    {SYS_copy_file_range, "copy_file_range", CallKind::kWrite, {2}},
    {SYS_io_submit, "io_submit", CallKind::kSubmit},
    {SYS_ioctl, "clone", CallKind::kClone, {0}},
    {SYS_fallocate, "fallocate", CallKind::kAllocate, {0}, {}, 1},
    {SYS_ftruncate, "truncate", CallKind::kTruncate, {0}},
    {SYS_truncate, "truncate", CallKind::kTruncate, kFollowedPath},
    {SYS_openat, "open", CallKind::kOpen, kFollowedPathAt, {}, 2},
    {kOpenat2, "open", CallKind::kOpen, kFollowedPathAt},
    {SYS_mknodat, "mknod", CallKind::kName, {0, 1}},
    {SYS_mkdirat, "mkdir", CallKind::kName, {0, 1}},
    {SYS_unlinkat, "unlink", CallKind::kName, {0, 1}},
    {SYS_symlinkat, "symlink", CallKind::kName, {1, 2}},
    {SYS_linkat, "link", CallKind::kLink, {0, 1}, {2, 3}, 4},
    {SYS_renameat2, "rename", CallKind::kRename, {0, 1}, {2, 3}, 4},
    {SYS_fchmod, "chmod", CallKind::kAttributes, {0}},
    {SYS_fchmodat, "chmod", CallKind::kAttributes, kFollowedPathAt},
    {kFchmodat2, "chmod", CallKind::kAttributes, kFollowedPathAt, {}, 3},
    {SYS_fchown, "chown", CallKind::kAttributes, {0}},
    {SYS_fchownat, "chown", CallKind::kAttributes, kFollowedPathAt, {}, 4},
    {SYS_utimensat, "utimens", CallKind::kAttributes, kFollowedPathAt, {}, 3},
    {SYS_fremovexattr, "removexattr", CallKind::kAttributes, {0}},
    {SYS_removexattr, "removexattr", CallKind::kAttributes, kFollowedPath},
    {SYS_lremovexattr, "removexattr", CallKind::kAttributes, path_in(0)},
    {SYS_fsetxattr, "setxattr", CallKind::kSetXattr, {0}},
    {SYS_setxattr, "setxattr", CallKind::kSetXattr, kFollowedPath},
    {SYS_lsetxattr, "setxattr", CallKind::kSetXattr, path_in(0)},
    {kSetxattrat, "setxattr", CallKind::kSetXattr, kFollowedPathAt},
    {SYS_mmap, "mmap", CallKind::kMap, {4}, {}, 2},
    {SYS_io_uring_setup, "io_uring_setup", CallKind::kSetUpRing},
    {SYS_bind, "bind", CallKind::kBind},
    {SYS_mprotect, "mprotect", CallKind::kProtect, {}, {}, 2},
    {SYS_pkey_mprotect, "mprotect", CallKind::kProtect, {}, {}, 2},
    {SYS_fsync, "fsync", CallKind::kSync, {0}},
    {SYS_fdatasync, "fdatasync", CallKind::kSync, {0}},
    {SYS_msync, "msync", CallKind::kSyncMapping, {}, {}, 2},
    {SYS_sync, "sync", CallKind::kSyncAll},
    {SYS_syncfs, "syncfs", CallKind::kSyncAll, {0}},
    {SYS_ptrace, "ptrace", CallKind::kTrace},
#ifdef SYS_renameat
    {SYS_renameat, "rename", CallKind::kRename, {0, 1}, {2, 3}},
#endif
#ifdef SYS_open  // arm64 has only the forms with a descriptor
    {SYS_open, "open", CallKind::kOpen, kFollowedPath, {}, 1},
    {SYS_creat, "creat", CallKind::kOpen, kFollowedPath},
    {SYS_mknod, "mknod", CallKind::kName, path_in(0)},
    {SYS_mkdir, "mkdir", CallKind::kName, path_in(0)},
    {SYS_rmdir, "rmdir", CallKind::kName, path_in(0)},
    {SYS_unlink, "unlink", CallKind::kName, path_in(0)},
    {SYS_symlink, "symlink", CallKind::kName, path_in(1)},
    {SYS_link, "link", CallKind::kLink, path_in(0), path_in(1)},
    {SYS_rename, "rename", CallKind::kRename, path_in(0), path_in(1)},
    {SYS_chmod, "chmod", CallKind::kAttributes, kFollowedPath},
    {SYS_chown, "chown", CallKind::kAttributes, kFollowedPath},
    {SYS_lchown, "chown", CallKind::kAttributes, path_in(0)},
#endif
});

constexpr sock_filter kAllowCall{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW};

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

// Decides by the arguments whether the call stops.
std::vector<sock_filter> filter_of_call(const FileCall& call, sock_filter stop) {
  const auto if_any_bit = [stop](int argument, uint32_t bits) -> std::vector<sock_filter> {
    if (argument == kNoArgument) return {stop};
    return {bpf_load_argument(argument), bpf_test(BPF_JSET, bits, 0, 1), stop, kAllowCall};
  };
  switch (call.kind) {
    case CallKind::kOpen:
      return if_any_bit(call.flags, O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY));
    case CallKind::kProtect:
      return if_any_bit(call.flags, PROT_WRITE);
    case CallKind::kSyncMapping:
      return if_any_bit(call.flags, MS_SYNC);
    case CallKind::kMap:
      return {bpf_load_argument(3), bpf_test(BPF_JSET, MAP_ANONYMOUS, 2, 0),
              bpf_test(BPF_JSET, MAP_SHARED, 0, 1), stop, kAllowCall};
    case CallKind::kClone:
      return {bpf_load_argument(1), bpf_test(BPF_JEQ, kCloneFile, 1, 0),
              bpf_test(BPF_JEQ, kCloneRange, 0, 1), stop, kAllowCall};
    default:
      return {stop};
  }
}

}  // namespace

bool is_native_call(const seccomp_data& call) {
  return call.arch == kAuditArchitecture;
}

const FileCall* find_file_call(int number) {
  const auto* const found = std::ranges::find(kFileCalls, number, &FileCall::number);
  return found == kFileCalls.end() ? nullptr : found;
}

Result<std::vector<sock_filter>> filter_program(uint32_t action) {
  if (kAuditArchitecture == 0) {
    return Error(Code::kUnsupported, "system calls are intercepted only on x86-64 and arm64");
  }
  const bool traced = action == SECCOMP_RET_TRACE;
  const sock_filter stop{BPF_RET | BPF_K, 0, 0, action};
  std::vector<sock_filter> out = {bpf_load(offsetof(seccomp_data, arch)),
                                  bpf_test(BPF_JEQ, kAuditArchitecture, 1, 0),
                                  traced ? stop : kAllowCall, bpf_load(offsetof(seccomp_data, nr))};
  for (const FileCall& call : kFileCalls) {
    if (!traced && call.kind >= CallKind::kBind) continue;
    const std::vector<sock_filter> body = filter_of_call(call, stop);
    out.push_back(bpf_test(BPF_JEQ, static_cast<uint32_t>(call.number), 0, body.size()));
    out.insert(out.end(), body.begin(), body.end());
  }
  out.push_back(kAllowCall);
  return out;
}

int install_filter(std::vector<sock_filter>& filter, uint32_t flags) {
  const sock_fprog program{static_cast<uint16_t>(filter.size()), filter.data()};
  const auto install = [&] {
    // Without SPEC_ALLOW some kernels turn on mitigations that slow the workload down.
    return static_cast<int>(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                    flags | SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program));
  };
  const int result = install();
  if (result >= 0 || errno != EACCES) return result;
  // Without CAP_SYS_ADMIN, the price of a filter is that set-user-ID programs gain nothing.
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 ? install() : -1;
}

Result<UniqueFd> intercept_file_changes() {
  TRY_ASSIGN(std::vector<sock_filter> filter, filter_program(SECCOMP_RET_USER_NOTIF));
  // Before Linux 5.19 a signal can interrupt the whole wait, and not only its first moment.
  for (const uint32_t wait : {kWaitKillable, 0U}) {
    UniqueFd listener(install_filter(filter, uint32_t{SECCOMP_FILTER_FLAG_NEW_LISTENER} | wait));
    if (listener.valid()) {
      // Since Linux 6.6 the caller and the listener can hand the processor straight to each other.
      (void)ioctl(listener.get(), kSetListenerFlags, kSyncWakeUp);
      return listener;
    }
    if (errno != EINVAL) break;
  }
  return errno_error(errno, "intercepting system calls with seccomp");
}

}  // namespace strata::crash_test
