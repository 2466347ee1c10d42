// Awaitable file reads and writes on the ring, with the blocking pool as a fallback.
#include "common/runtime/async/file_io.h"

#include <sys/uio.h>

#include <cerrno>
#include <utility>

#include "common/runtime/async/completion.h"

namespace strata::async {
namespace {

// One call on the ring that nothing cancels: its buffer belongs to the kernel until it is done.
class FileAwaiter : public ring::Operation {
 public:
  FileAwaiter() noexcept { complete = &completed; }
  FileAwaiter(const FileAwaiter&) = delete;
  FileAwaiter& operator=(const FileAwaiter&) = delete;
  [[nodiscard]] bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> waiter) {
    waiter_ = waiter;
    start(EventLoop::current().ring());
  }
  // What the system call would have returned, or -errno.
  [[nodiscard]] int32_t await_resume() const noexcept { return result_; }

 protected:
  ~FileAwaiter() = default;
  virtual void start(ring::Ring& ring) noexcept = 0;

 private:
  static void completed(ring::Operation& op, int32_t result) noexcept {
    auto& self = static_cast<FileAwaiter&>(op);
    self.result_ = result;
    self.waiter_.resume();
  }
  std::coroutine_handle<> waiter_;
  int32_t result_ = 0;
};

class WriteAwaiter final : public FileAwaiter {
 public:
  WriteAwaiter(int fd, Bytes from, uint64_t offset, int flags) noexcept
      : fd_(fd), from_(from), offset_(offset), flags_(flags) {}

 private:
  void start(ring::Ring& ring) noexcept override { ring.write(*this, fd_, from_, offset_, flags_); }
  int fd_;
  Bytes from_;
  uint64_t offset_;
  int flags_;
};

// A read that its task may abandon. It owns itself until it completes.
struct AbandonableRead final : ring::Operation, Timer {
  std::shared_ptr<const void> keep_alive;
  std::shared_ptr<AbandonableRead> self;
  Completion<std::optional<size_t>>* waiter = nullptr;

  void deliver(std::optional<size_t> got) noexcept {
    if (waiter != nullptr) std::exchange(waiter, nullptr)->set(got);
  }
  void expired() noexcept override { deliver(std::nullopt); }
  static void completed(ring::Operation& op, int32_t result) noexcept {
    const auto read = std::move(static_cast<AbandonableRead&>(op).self);
    read->deliver(result < 0 ? std::nullopt : std::optional(static_cast<size_t>(result)));
  }
};

bool try_again(int32_t result) {
  return result == -EINTR || result == -EAGAIN;
}

// File I/O is never cancelled here, so ECANCELED means that io_uring could not start a worker
// thread, as at the process limit. The blocking pool then makes the call.
bool had_no_thread(int32_t result) {
  return result == -ECANCELED;
}

}  // namespace

Task<std::optional<size_t>> try_read_file_at(io::File& file, uint64_t offset, MutableBytes out,
                                             Deadline deadline,
                                             std::shared_ptr<const void> keep_alive) {
  EventLoop& loop = EventLoop::current();
  Completion<std::optional<size_t>> outcome;
  const auto read = std::make_shared<AbandonableRead>();
  read->complete = &AbandonableRead::completed;
  read->keep_alive = std::move(keep_alive);
  read->self = read;
  read->waiter = &outcome;
  loop.ring().read(*read, file.descriptor(), out, offset);
  loop.set_timer(*read, deadline);
  const std::optional<size_t> got = co_await outcome;
  loop.clear_timer(*read);
  co_return got;
}

Task<Status> write_file_at(BlockingPool& pool, io::File& file, uint64_t offset, Bytes data,
                           Stable stable) {
  auto blocking = [&file, &offset, &data, stable] {
    return stable == Stable::kYes ? file.write_stable_at(offset, data)
                                  : file.write_at(offset, data);
  };
  if (file.descriptor() < 0) co_return co_await pool.run(std::move(blocking));
  // This is only a copy into the page cache, for which io_uring would wake one of its threads.
  if (file.is_temporary()) co_return file.write_at(offset, data);
  const int flags = stable == Stable::kYes ? RWF_DSYNC : 0;
  while (!data.empty()) {
    WriteAwaiter write(file.descriptor(), data, offset, flags);
    const int32_t put = co_await write;
    if (try_again(put)) continue;
    if (had_no_thread(put)) break;
    if (put <= 0) co_return errno_error(put == 0 ? EIO : -put, "write");
    offset += static_cast<uint64_t>(put);
    data = data.subspan(static_cast<size_t>(put));
  }
  if (data.empty()) co_return Status();
  co_return co_await pool.run(std::move(blocking));
}

}  // namespace strata::async
