// A minimal FUSE server that forwards file I/O to an NBD connection.
// The messages are those of linux/fuse.h; fuse(4) describes them.
#include "blockdev/export/host/fuse_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/falloc.h>
#include <linux/fuse.h>
#include <linux/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <unordered_map>

#include "common/base/mutex.h"
#include "common/base/thread.h"

namespace strata::host {
namespace {

constexpr uint32_t kFuseMinorVersion = 31;  // Linux 5.2
constexpr uint32_t kFusePageBytes = 4096;
constexpr uint32_t kTransferBytesMax = kMiB;
constexpr uint16_t kInFlightMax = 256;

// The kernel splits a transfer at this length or at its limit of pages. The latter falls within a
// sector if the memory is not aligned to pages, so a disk of whole sectors must never reach it.
uint32_t transfer_bytes_for(const NbdConnection& disk) {
  return disk.block_bytes_min() > 1 ? kTransferBytesMax / 4 : kTransferBytesMax;
}

template <typename Message>
Message message_in(Bytes bytes) {
  Message message{};
  std::memcpy(&message, bytes.data(), std::min(bytes.size(), sizeof message));
  return message;
}

template <typename Message>
Bytes bytes_of_message(const Message& message) {
  return std::as_bytes(std::span(&message, 1));
}

// One thread takes the kernel's requests and one the server's replies: a single one could wait to
// send while the server waits for it to receive.
class FuseFile {
 public:
  FuseFile(const NbdConnection& disk, UniqueFd fuse) : disk_(disk), fuse_(std::move(fuse)) {}

  // Handles the kernel's requests until the file is unmounted.
  void take_requests() {
    ByteVector buffer(kTransferBytesMax + kFusePageBytes);
    while (true) {
      const ssize_t got = read(fuse_.get(), buffer.data(), buffer.size());
      // ENOENT: the request was withdrawn.
      if (got < 0 && (errno == EINTR || errno == ENOENT)) continue;
      if (got < static_cast<ssize_t>(sizeof(fuse_in_header))) return;
      const Bytes request = Bytes(buffer).first(static_cast<size_t>(got));
      take(message_in<fuse_in_header>(request), request.subspan(sizeof(fuse_in_header)));
    }
  }

  // Handles the server's replies until the connection ends.
  void take_replies() {
    ByteVector buffer(kTransferBytesMax);
    while (take_reply(buffer)) {
    }
    disk_.shut_down();
    const MutexLock lock(mutex_);
    ended_ = true;
    for (const auto& [unique, request] : in_flight_) send_reply(unique, EIO);
    in_flight_.clear();
  }

 private:
  void send_reply(uint64_t unique, int error, Bytes body = {}) const {
    fuse_out_header head{.len = static_cast<uint32_t>(sizeof(fuse_out_header) + body.size()),
                         .error = -error,
                         .unique = unique};
    // writev does not change what it writes.
    const std::array<iovec, 2> parts = {
        {{&head, sizeof head}, {const_cast<std::byte*>(body.data()), body.size()}}};
    // It fails only for a request that nobody waits for any more.
    [[maybe_unused]] const ssize_t written = writev(fuse_.get(), parts.data(), parts.size());
  }

  void take(const fuse_in_header& head, Bytes body) {
    switch (head.opcode) {
      case FUSE_INIT:
        return reply_to_init(head.unique, message_in<fuse_init_in>(body));
      case FUSE_GETATTR:
        return reply_with_attributes(head.unique);
      case FUSE_STATFS: {
        fuse_statfs_out out{};
        out.st.bsize = out.st.frsize = kFusePageBytes;  // a loop device's discard granularity
        return send_reply(head.unique, 0, bytes_of_message(out));
      }
      case FUSE_OPEN: {
        fuse_open_out out{};
        out.open_flags = FOPEN_DIRECT_IO;
        return send_reply(head.unique, 0, bytes_of_message(out));
      }
      case FUSE_READ:
      case FUSE_WRITE:
        return transfer(head, body);
      case FUSE_FSYNC:
        if (disk_.has(nbd::kReadOnly)) return send_reply(head.unique, 0);
        return pass_on(nbd::Command::kFlush, {.cookie = head.unique});
      case FUSE_FALLOCATE:
        return deallocate(head.unique, message_in<fuse_fallocate_in>(body));
      case FUSE_FLUSH:  // of close(2)
      case FUSE_RELEASE:
      case FUSE_DESTROY:
        return send_reply(head.unique, 0);
      case FUSE_FORGET:
      case FUSE_BATCH_FORGET:
      case FUSE_INTERRUPT:
        return;  // these get no reply
      default:
        return send_reply(head.unique, ENOSYS);
    }
  }

  void reply_to_init(uint64_t unique, const fuse_init_in& offer) const {
    fuse_init_out out{};
    out.major = FUSE_KERNEL_VERSION;
    out.minor = std::min(offer.minor, kFuseMinorVersion);
    out.flags = offer.flags & (FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES);
    out.max_background = out.congestion_threshold = kInFlightMax;
    out.max_write = transfer_bytes_for(disk_);
    out.max_pages = kTransferBytesMax / kFusePageBytes;
    send_reply(unique, 0, bytes_of_message(out));
  }

  void reply_with_attributes(uint64_t unique) const {
    fuse_attr_out out{};
    out.attr_valid = UINT32_MAX;
    out.attr.ino = FUSE_ROOT_ID;
    out.attr.size = disk_.size_bytes();
    out.attr.blocks = disk_.size_bytes() / 512;
    out.attr.mode = S_IFREG | 0600;
    out.attr.nlink = 1;
    out.attr.blksize = kFusePageBytes;
    send_reply(unique, 0, bytes_of_message(out));
  }

  void transfer(const fuse_in_header& head, Bytes body) {
    // fuse_write_in begins with the same fields as fuse_read_in.
    const auto wanted = message_in<fuse_read_in>(body);
    const uint64_t left = disk_.size_bytes() - std::min(wanted.offset, disk_.size_bytes());
    const nbd::RequestHeader request{.cookie = head.unique,
                                     .offset = wanted.offset,
                                     .length = std::min<uint64_t>(wanted.size, left)};
    if (head.opcode == FUSE_READ) {
      return request.length == 0 ? send_reply(head.unique, 0)
                                 : pass_on(nbd::Command::kRead, request);
    }
    if (request.length == 0) return send_reply(head.unique, ENOSPC);
    pass_on(nbd::Command::kWrite, request, body.subspan(sizeof(fuse_write_in), request.length));
  }

  // Maps hole punching to trim, and range zeroing to write-zeroes. Both read back as zeroes.
  void deallocate(uint64_t unique, const fuse_fallocate_in& wanted) {
    const bool punches = (wanted.mode & FALLOC_FL_PUNCH_HOLE) != 0;
    const bool can =
        punches ? disk_.has(nbd::kSendTrim)
                : (wanted.mode & FALLOC_FL_ZERO_RANGE) != 0 && disk_.has(nbd::kSendWriteZeroes);
    if (!can || wanted.length > UINT32_MAX) return send_reply(unique, EOPNOTSUPP);
    pass_on(punches ? nbd::Command::kTrim : nbd::Command::kWriteZeroes,
            {.flags = punches ? uint16_t{0} : nbd::kFlagNoHole,
             .cookie = unique,
             .offset = wanted.offset,
             .length = wanted.length});
  }

  void pass_on(nbd::Command command, nbd::RequestHeader request, Bytes payload = {}) {
    request.command = static_cast<uint16_t>(command);
    {
      const MutexLock lock(mutex_);
      if (ended_) return send_reply(request.cookie, EIO);
      in_flight_.emplace(request.cookie, request);
    }
    // The other thread then fails all that is in progress.
    if (!disk_.send(request, payload).ok()) disk_.shut_down();
  }

  std::optional<nbd::RequestHeader> take_in_flight(uint64_t cookie) {
    const MutexLock lock(mutex_);
    auto found = in_flight_.extract(cookie);
    return found ? std::optional(found.mapped()) : std::nullopt;
  }

  bool take_reply(MutableBytes buffer) {
    const Result<NbdConnection::Reply> reply = disk_.receive_reply();
    const auto request = reply.ok() ? take_in_flight(reply->cookie) : std::nullopt;
    if (!request) return false;
    const auto command = static_cast<nbd::Command>(request->command);
    if (reply->error != 0) {
      send_reply(request->cookie, reply->error == nbd::kErrorNoSpace ? ENOSPC : EIO);
    } else if (command == nbd::Command::kRead) {
      const MutableBytes data = buffer.first(request->length);
      const bool whole = disk_.receive(data).ok();
      send_reply(request->cookie, whole ? 0 : EIO, whole ? Bytes(data) : Bytes());
      return whole;
    } else if (command == nbd::Command::kWrite) {
      const fuse_write_out out{.size = static_cast<uint32_t>(request->length), .padding = 0};
      send_reply(request->cookie, 0, bytes_of_message(out));
    } else {
      send_reply(request->cookie, 0);
    }
    return true;
  }

  const NbdConnection& disk_;
  const UniqueFd fuse_;
  Mutex mutex_;
  // Keyed by the FUSE request id.
  std::unordered_map<uint64_t, nbd::RequestHeader> in_flight_ GUARDED_BY(mutex_);
  bool ended_ GUARDED_BY(mutex_) = false;
};

}  // namespace

Status serve_as_file(const NbdConnection& disk, const std::string& path) {
  // This process's allocations must not wait for writeback that passes through it.
  (void)prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
  UniqueFd fuse(open("/dev/fuse", O_RDWR | O_CLOEXEC));
  if (!fuse.valid()) return errno_error(errno, "opening /dev/fuse");
  const std::string options =
      fmt::format("fd={},rootmode={:o},user_id={},group_id={},max_read={}", fuse.get(), S_IFREG,
                  geteuid(), getegid(), transfer_bytes_for(disk));
  FuseFile file(disk, std::move(fuse));
  TRY_ASSIGN(std::thread replies,
             start_thread("a volume's file", [&file] { file.take_replies(); }));
  Status mounted;
  const unsigned long flags = MS_NOSUID | MS_NODEV | (disk.has(nbd::kReadOnly) ? MS_RDONLY : 0);
  // Before glibc 2.36, sys/mount.h cannot be used beside the kernel's headers.
  if (syscall(SYS_mount, "strata", path.c_str(), "fuse.strata", flags, options.c_str()) == 0) {
    file.take_requests();
  } else {
    mounted = errno_error(errno, "mounting on " + path);
  }
  // The server closes the connection when it has released the volume.
  if (!disk.send({.command = static_cast<uint16_t>(nbd::Command::kDisconnect)}).ok())
    disk.shut_down();
  replies.join();
  return mounted;
}

}  // namespace strata::host
