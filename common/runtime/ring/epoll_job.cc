// The non-blocking and blocking system calls for each kind of Job.
#include "common/runtime/ring/epoll_job.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/base/mutex.h"

namespace strata::ring {
namespace {

// The bytes that a writable pipe is guaranteed to accept.
constexpr size_t kPipeBytes = 4096;

// The result of a call, made again while signals interrupt it.
template <typename Call>
int32_t result_of(Call call) noexcept {
  for (;;) {
    const auto result = call();
    if (result >= 0) return static_cast<int32_t>(result);
    if (errno != EINTR) return -errno;
  }
}

// An inherited listener, as from a service manager, may be in blocking mode. accept would then
// block if another thread took the connection after the poll.
int32_t accept_now(int listener) noexcept {
  static Mutex one_at_a_time;
  const MutexLock lock(one_at_a_time);
  const int32_t events = events_now(listener, POLLIN);
  if (events < 0) return events;
  if (events == 0) return -EAGAIN;
  return result_of([&] { return ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC); });
}

int32_t send_now(const Job& job) noexcept {
  const int flags = job.flags | MSG_DONTWAIT | MSG_NOSIGNAL;
  if (job.message != nullptr) {
    return result_of([&] { return ::sendmsg(job.fd, job.message, flags); });
  }
  return result_of([&] { return ::send(job.fd, job.part.iov_base, job.part.iov_len, flags); });
}

msghdr message_of(const Job& job) noexcept {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(job.vector());
  message.msg_iovlen = job.part_count;
  return message;
}

int32_t read_stream(const Job& job) noexcept {
  if (job.socket) {
    msghdr message = message_of(job);
    return result_of([&] { return ::recvmsg(job.fd, &message, MSG_DONTWAIT); });
  }
  const auto count = static_cast<int>(job.part_count);
  const int32_t read =
      result_of([&] { return ::preadv2(job.fd, job.vector(), count, -1, RWF_NOWAIT); });
  if (read != -EOPNOTSUPP && read != -ENOSYS) return read;
  // Older kernels and some devices do not support RWF_NOWAIT.
  const int32_t events = events_now(job.fd, POLLIN);
  if (events <= 0) return events == 0 ? -EAGAIN : events;
  return result_of([&] { return ::readv(job.fd, job.vector(), count); });
}

int32_t write_stream(const Job& job) noexcept {
  if (job.socket) {
    const msghdr message = message_of(job);
    return result_of([&] { return ::sendmsg(job.fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL); });
  }
  const auto count = static_cast<int>(job.part_count);
  const int32_t put =
      result_of([&] { return ::pwritev2(job.fd, job.vector(), count, -1, RWF_NOWAIT); });
  if (put != -EOPNOTSUPP && put != -ENOSYS) return put;
  const int32_t events = events_now(job.fd, POLLOUT);
  if (events <= 0) return events == 0 ? -EAGAIN : events;
  const iovec& first = *job.vector();
  const size_t bytes = std::min(first.iov_len, kPipeBytes);
  return result_of([&] { return ::write(job.fd, first.iov_base, bytes); });
}

int32_t write_blocking(const Job& job) noexcept {
  const auto count = static_cast<int>(job.part_count);
  const auto offset = static_cast<off_t>(job.offset);
  const int32_t put =
      result_of([&] { return ::pwritev2(job.fd, job.vector(), count, offset, job.flags); });
  if (put != -EOPNOTSUPP && put != -ENOSYS) return put;
  // The kernel or filesystem lacks the flag, so emulate RWF_DSYNC with a flush.
  const int32_t plain = result_of([&] { return ::pwritev(job.fd, job.vector(), count, offset); });
  if (plain < 0 || (job.flags & RWF_DSYNC) == 0) return plain;
  const int32_t flushed = result_of([&] { return ::fdatasync(job.fd); });
  return flushed < 0 ? flushed : plain;
}

}  // namespace

uint64_t Job::bytes() const noexcept {
  uint64_t sum = 0;
  for (uint32_t i = 0; i < part_count; ++i) sum += vector()[i].iov_len;
  return sum;
}

FileKind kind_of(int fd) noexcept {
  FileKind kind;
  struct stat status{};
  if (::fstat(fd, &status) != 0) {
    kind.error = -errno;
    return kind;
  }
  kind.socket = S_ISSOCK(status.st_mode);
  kind.positioned = !kind.socket && !S_ISFIFO(status.st_mode) && !S_ISCHR(status.st_mode) &&
                    (status.st_mode & S_IFMT) != 0;  // 0: an eventfd and its like
  kind.device = S_ISBLK(status.st_mode) ? status.st_rdev : status.st_dev;
  if (kind.positioned) kind.direct = (::fcntl(fd, F_GETFL) & O_DIRECT) != 0;
  return kind;
}

int32_t events_now(int fd, uint32_t events) noexcept {
  pollfd asked{fd, static_cast<short>(events), 0};
  const int32_t count = result_of([&] { return ::poll(&asked, 1, 0); });
  if (count <= 0) return count;
  return (asked.revents & POLLNVAL) != 0 ? -EBADF : asked.revents;
}

int32_t try_stream(const Job& job) noexcept {
  switch (job.call) {
    case Job::Call::kAccept:
      return accept_now(job.fd);
    case Job::Call::kReceive:
      return result_of([&] {
        return ::recv(job.fd, job.part.iov_base, job.part.iov_len, job.flags | MSG_DONTWAIT);
      });
    case Job::Call::kSend:
      return send_now(job);
    case Job::Call::kPoll: {
      const int32_t events = events_now(job.fd, static_cast<uint32_t>(job.flags));
      return events == 0 ? -EAGAIN : events;
    }
    case Job::Call::kRead:
      return read_stream(job);
    case Job::Call::kWrite:
      return write_stream(job);
    default:
      return -EINVAL;
  }
}

int32_t read_cached(const Job& job) noexcept {
  const auto count = static_cast<int>(job.part_count);
  const auto offset = static_cast<off_t>(job.offset);
  const int32_t got =
      result_of([&] { return ::preadv2(job.fd, job.vector(), count, offset, RWF_NOWAIT); });
  // Linux 5.9 and 5.10 may return 0 before the end of the file (readv(2)).
  return got == 0 || got == -EOPNOTSUPP || got == -ENOSYS ? -EAGAIN : got;
}

int32_t run_blocking(const Job& job) noexcept {
  const auto count = static_cast<int>(job.part_count);
  const auto offset = static_cast<off_t>(job.offset);
  switch (job.call) {
    case Job::Call::kRead:
      return result_of([&] { return ::preadv(job.fd, job.vector(), count, offset); });
    case Job::Call::kWrite:
      return write_blocking(job);
    case Job::Call::kSync:
      return result_of([&] { return job.data_only ? ::fdatasync(job.fd) : ::fsync(job.fd); });
    case Job::Call::kAllocate:
      return result_of(
          [&] { return ::fallocate(job.fd, job.flags, offset, static_cast<off_t>(job.length)); });
    default:
      return -EINVAL;
  }
}

}  // namespace strata::ring
