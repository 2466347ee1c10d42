// Decodes the arguments of each kind of call.
#include "blockdev/crash_test/trace/file_operation.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>

#include <algorithm>
#include <climits>

#include "blockdev/crash_test/trace/call_format.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kWriteNoAppend = 0x20;  // RWF_NOAPPEND
constexpr uint64_t kResolveInRoot = 0x10;  // RESOLVE_IN_ROOT
constexpr uint64_t kPlainAclBytes = 28;    // owner, group and others: no more than a mode
constexpr int64_t kAioRequestsMax = 65'536;
constexpr uint64_t kAioWriteBytesMax = 2 * kGiB;  // Linux writes no more at once

// The kernel's open_how, file_clone_range and iocb, whose headers clash with the C library's.
struct OpenArguments {
  uint64_t flags, mode, resolve;
};
struct CloneArguments {
  uint64_t source, source_offset, length, offset;
};
struct AioRequest {
  enum Command : uint16_t { kWrite = 1, kFsync = 2, kFdatasync = 3, kWriteVector = 8 };
  uint64_t user_data;
  uint32_t key, flags;
  uint16_t command, priority;
  int32_t descriptor;
  uint64_t buffer, count, offset;
};

class CallDecoder {
 public:
  CallDecoder(pid_t thread, const seccomp_data& call, const FileCall& known)
      : thread_(thread), call_(call), known_(known) {}

  std::vector<FileOperation> decode() {
    if (known_.kind == CallKind::kSubmit) {
      decode_requests();
    } else if (known_.kind == CallKind::kProtect || known_.kind == CallKind::kSyncMapping) {
      decode_mappings();
    } else if (FileOperation operation = new_operation(); fill(operation)) {
      out_.push_back(std::move(operation));
    }
    return thread_.was_denied() ? std::vector<FileOperation>(1) : std::move(out_);
  }

 private:
  [[nodiscard]] uint64_t argument(int index) const { return call_.args[index]; }
  [[nodiscard]] int descriptor_in(const FileArguments& file) const {
    return file.descriptor == kNoArgument ? AT_FDCWD : static_cast<int>(argument(file.descriptor));
  }
  [[nodiscard]] FileOperation new_operation() const {
    return {.kind = known_.kind,
            .name = known_.name,
            .flags = known_.flags == kNoArgument ? 0 : argument(known_.flags)};
  }
  DescriptorState descriptor_state() { return thread_.state_of(descriptor_in(known_.file)); }

  NamedFile find(const FileArguments& file, bool in_root = false) {
    if (file.path == kNoArgument) return thread_.file_of(descriptor_in(file));
    return thread_.look_up(descriptor_in(file), thread_.text_at(argument(file.path), PATH_MAX),
                           file.follows_link, in_root);
  }

  void find_files(FileOperation& operation) {
    FileArguments file = known_.file;
    if (known_.kind == CallKind::kLink || known_.kind == CallKind::kAttributes) {
      if ((operation.flags & AT_SYMLINK_FOLLOW) != 0) file.follows_link = true;
      if ((operation.flags & AT_SYMLINK_NOFOLLOW) != 0) file.follows_link = false;
    }
    operation.first = find(file);
    operation.second = find(known_.second);
  }

  // False if the call is of no interest.
  bool fill(FileOperation& operation) {
    if (known_.kind == CallKind::kOpen) return fill_open(operation);
    if (known_.kind == CallKind::kBind) return fill_bind(operation);
    find_files(operation);
    const HeldFile& file = operation.first.file;
    switch (known_.kind) {
      case CallKind::kWrite:
        if (file.is_regular()) fill_write(operation);
        return true;
      case CallKind::kClone:
      case CallKind::kAllocate:
      case CallKind::kTruncate:
        fill_range(operation);
        return true;
      case CallKind::kSetXattr:
        // That is how `cp -p` and `sed -i` set a mode.
        if (argument(3) == kPlainAclBytes &&
            thread_.text_at(argument(1), NAME_MAX) == "system.posix_acl_access") {
          operation.kind = CallKind::kAttributes;
        }
        return true;
      case CallKind::kMap:  // any other can never be written or synced
        return file.is_regular() && (descriptor_state().flags & O_ACCMODE) == O_RDWR;
      case CallKind::kSync:
      case CallKind::kSyncAll:
        return call_.nr == SYS_sync || ((file.is_regular() || file.is_folder()) &&
                                        (descriptor_state().flags & O_PATH) == 0);
      default:
        return true;
    }
  }

  bool fill_open(FileOperation& operation) {
    OpenArguments how{O_CREAT | O_TRUNC, 0, 0};  // of creat
    if (call_.nr == kOpenat2) how = thread_.value_at<OpenArguments>(argument(2));
    if (known_.flags == kNoArgument) operation.flags = how.flags;
    if (!operation.makes_unnamed_file() && (operation.flags & (O_CREAT | O_TRUNC)) == 0)
      return false;
    operation.first = find(known_.file, (how.resolve & kResolveInRoot) != 0);
    operation.may_block = S_ISFIFO(operation.first.file.info.st_mode);
    return true;
  }

  bool fill_bind(FileOperation& operation) {
    constexpr size_t kPathStart = offsetof(sockaddr_un, sun_path);
    const size_t length =
        std::min<size_t>(static_cast<socklen_t>(argument(2)), sizeof(sockaddr_un));
    if (length <= kPathStart || thread_.value_at<sa_family_t>(argument(1)) != AF_UNIX) return false;
    operation.kind = CallKind::kName;
    operation.first = thread_.look_up(
        AT_FDCWD, thread_.text_at(argument(1) + kPathStart, length - kPathStart), false);
    return operation.first.parent.exists() || operation.is_unresolved();
  }

  void fill_write(FileOperation& operation) {
    const DescriptorState state = descriptor_state();
    operation.offset = state.position;
    if (call_.nr == SYS_pwrite64 || call_.nr == SYS_pwritev || call_.nr == SYS_pwritev2) {
      if (argument(3) != UINT64_MAX) operation.offset = argument(3);
    } else if (call_.nr == SYS_splice || call_.nr == SYS_copy_file_range) {
      if (argument(3) != 0) operation.offset = thread_.value_at<uint64_t>(argument(3));
    }
    operation.may_block = call_.nr == SYS_splice;
    apply_write_flags(operation, state.flags);
  }

  // O_SYNC includes the bit of O_DSYNC. On Linux, O_APPEND overrides the offset of pwrite too.
  static void apply_write_flags(FileOperation& operation, uint64_t open_flags) {
    operation.synchronous =
        (open_flags & O_DSYNC) != 0 || (operation.flags & (RWF_DSYNC | RWF_SYNC)) != 0;
    operation.appends = (operation.flags & RWF_APPEND) != 0 ||
                        ((open_flags & O_APPEND) != 0 && (operation.flags & kWriteNoAppend) == 0);
    if (operation.appends) operation.offset = operation.first.file.info.st_size;
  }

  // The bytes that may change.
  void fill_range(FileOperation& operation) {
    operation.length = kTracedFileBytesMax;
    if (known_.kind == CallKind::kTruncate) {
      operation.offset = argument(1);
    } else if (known_.kind == CallKind::kAllocate) {
      operation.offset = argument(2);
      if ((operation.flags & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0) return;
      const bool only_reserves =
          (operation.flags & ~uint64_t{FALLOC_FL_KEEP_SIZE | FALLOC_FL_UNSHARE_RANGE}) == 0;
      operation.length = only_reserves ? 0 : argument(3);
    } else if (static_cast<uint32_t>(argument(1)) == kCloneRange) {
      const auto range = thread_.value_at<CloneArguments>(argument(2));
      operation.offset = range.offset;
      if (range.length != 0) operation.length = range.length;
    }
  }

  void decode_mappings() {
    const auto page_bytes = static_cast<uint64_t>(getpagesize());
    for (MappedRange& range :
         thread_.shared_mappings(argument(0), round_up(argument(1), page_bytes))) {
      FileOperation& operation = out_.emplace_back(new_operation());
      operation.first.file.info.st_ino = range.inode;
      operation.first.path = std::move(range.path);
      operation.offset = range.offset;
      operation.length = range.length;
    }
  }

  void decode_requests() {
    const int64_t count = std::min(static_cast<int64_t>(argument(1)), kAioRequestsMax);
    for (int64_t index = 0; index < count; ++index) {
      const auto address = thread_.value_at<uint64_t>(argument(2) + index * sizeof(uint64_t));
      const auto request = thread_.value_at<AioRequest>(address);
      const bool writes =
          request.command == AioRequest::kWrite || request.command == AioRequest::kWriteVector;
      FileOperation operation = new_operation();
      operation.is_sync =
          request.command == AioRequest::kFsync || request.command == AioRequest::kFdatasync;
      if (!writes && !operation.is_sync) continue;
      operation.first = thread_.file_of(request.descriptor);
      if (!operation.first.file.is_regular() && !operation.first.file.is_folder()) continue;
      operation.request = index;
      operation.flags = request.flags;
      operation.offset = request.offset;
      if (writes) operation.data = data_of(request);
      operation.length = operation.data.size();
      apply_write_flags(operation, thread_.state_of(request.descriptor).flags);
      out_.push_back(std::move(operation));
    }
  }

  // When the call returns, the file may not have it yet, and the buffer may be in use again.
  std::string data_of(const AioRequest& request) {
    if (request.command == AioRequest::kWrite) {
      return thread_.memory(request.buffer, std::min(request.count, kAioWriteBytesMax));
    }
    std::string data;
    for (uint64_t index = 0; index < std::min<uint64_t>(request.count, IOV_MAX); ++index) {
      const auto part = thread_.value_at<iovec>(request.buffer + index * sizeof(iovec));
      data += thread_.memory(reinterpret_cast<uint64_t>(part.iov_base),
                             std::min(part.iov_len, kAioWriteBytesMax - data.size()));
    }
    return data;
  }

  StoppedThread thread_;
  const seccomp_data& call_;
  const FileCall& known_;
  std::vector<FileOperation> out_;
};

}  // namespace

bool FileOperation::makes_unnamed_file() const {
  return kind == CallKind::kOpen && (flags & O_TMPFILE) == O_TMPFILE;
}

std::string FileOperation::text(const WatchedFolder& folder) const {
  const std::string file = folder.shown(first.path);
  if (!second.path.empty()) return fmt::format("{}({}, {})", name, file, folder.shown(second.path));
  if (name != "open") return fmt::format("{}({})", name, file);
  return fmt::format("open({}, {})", file, (flags & O_TRUNC) != 0 ? "O_TRUNC" : "O_CREAT");
}

std::vector<FileOperation> operations_of(pid_t thread, const seccomp_data& call) {
  if (!is_native_call(call)) return std::vector<FileOperation>(1);
  const FileCall* const known = find_file_call(call.nr);
  if (known == nullptr) return {};
  return CallDecoder(thread, call, *known).decode();
}

}  // namespace strata::crash_test
