// Splices cached pages through a pipe to a socket, and pools the pipes.
#include "common/runtime/async/page_pipe.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/uio.h>

#include <array>
#include <cerrno>

#include "common/base/check.h"
#include "common/base/descriptors.h"
#include "common/runtime/io/cached_pages.h"

namespace strata::async {
namespace {

static_assert(PagePipe::kBytesMax <= io::CachedPages::kBytesMax);

class WritableAwaiter final : public IoAwaiter {
 public:
  WritableAwaiter(int fd, Deadline deadline) noexcept : IoAwaiter(deadline), fd_(fd) {}

 private:
  void start(ring::Ring& ring) noexcept override { ring.poll(*this, fd_, POLLOUT); }
  int fd_;
};

// splice() blocks on a full socket unless the socket itself is non-blocking.
class ScopedNonBlocking {
 public:
  explicit ScopedNonBlocking(int fd) noexcept : fd_(fd), flags_(fcntl(fd, F_GETFL)) {
    fcntl(fd_, F_SETFL, flags_ | O_NONBLOCK);
  }
  ~ScopedNonBlocking() { fcntl(fd_, F_SETFL, flags_); }
  ScopedNonBlocking(const ScopedNonBlocking&) = delete;
  ScopedNonBlocking& operator=(const ScopedNonBlocking&) = delete;

 private:
  int fd_;
  int flags_;
};

// What splice() moved, or -errno.
ssize_t splice_now(int pipe, int socket, size_t bytes) noexcept {
  const ScopedNonBlocking changed(socket);
  const ssize_t moved =
      splice(pipe, nullptr, socket, nullptr, bytes, SPLICE_F_MOVE | SPLICE_F_NONBLOCK);
  return moved >= 0 ? moved : -errno;
}

}  // namespace

std::unique_ptr<PagePipe> PagePipe::create() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return nullptr;
  UniqueFd out(ends[0]);
  UniqueFd in(ends[1]);
  if (!may_use(std::max(ends[0], ends[1]), DescriptorUse::kObjectFile) ||
      fcntl(in.get(), F_SETPIPE_SZ, static_cast<int>(kBytesMax)) < static_cast<int>(kBytesMax)) {
    return nullptr;
  }
  return std::unique_ptr<PagePipe>(new PagePipe(std::move(out), std::move(in)));
}

Result<bool> PagePipe::fill(io::CachedPages& pages, const Range& range, const Check& check) {
  CHECK(size_ == 0 && range.bytes > 0 && range.skip + range.bytes <= range.length);
  return pages.inspect(range.offset, range.length, [&](Bytes piece) -> Result<bool> {
    Bytes left = piece.subspan(range.skip, range.bytes);
    while (!left.empty()) {
      const iovec part{const_cast<std::byte*>(left.data()), left.size()};
      const ssize_t taken = vmsplice(in_.get(), &part, 1, SPLICE_F_NONBLOCK);
      if (taken < 0 && errno == EINTR) continue;
      if (taken <= 0) return false;
      left = left.subspan(static_cast<size_t>(taken));
      size_ += static_cast<size_t>(taken);
    }
    TRY(check(piece));
    return true;
  });
}

Task<Result<size_t>> send_pages(Socket& socket, PagePipe& pages, size_t bytes, Deadline deadline) {
  CHECK(bytes > 0 && bytes <= pages.size_);
  while (true) {
    const ssize_t moved = splice_now(pages.out_.get(), socket.fd(), bytes);
    if (moved == -EINTR) continue;
    if (moved == -EAGAIN) {
      CO_TRY(co_await WritableAwaiter(socket.fd(), deadline));
      continue;
    }
    if (moved < 0) co_return errno_error(static_cast<int>(-moved), "socket");
    if (moved == 0) co_return Error(Code::kClosed, "the peer is gone");
    pages.size_ -= static_cast<size_t>(moved);
    co_return static_cast<size_t>(moved);
  }
}

std::unique_ptr<PagePipe> PagePipePool::take() {
  {
    const MutexLock lock(mutex_);
    if (taken_ == kPipesMax) return nullptr;
    ++taken_;
    if (!kept_.empty()) {
      std::unique_ptr<PagePipe> pipe = std::move(kept_.back());
      kept_.pop_back();
      return pipe;
    }
  }
  std::unique_ptr<PagePipe> made = PagePipe::create();
  if (!made) give(nullptr);
  return made;
}

void PagePipePool::give(std::unique_ptr<PagePipe> pipe) {
  const MutexLock lock(mutex_);
  --taken_;
  // Leftover bytes would be sent to the next user's client.
  if (pipe && pipe->size() == 0) kept_.push_back(std::move(pipe));
}

}  // namespace strata::async
