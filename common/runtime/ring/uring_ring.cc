// UringRing: submission and completion, on liburing.
#include "common/runtime/ring/uring_ring.h"

#include <fmt/format.h>
#include <liburing.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>

#include "common/base/unique_fd.h"
#include "common/runtime/ring/command.h"
#include "common/runtime/ring/idle_listeners.h"
#include "common/runtime/ring/uring_tables.h"

namespace strata::ring {
namespace {

// Completions with this user data are the ring's own (cancellations) and have no callback.
constexpr uint64_t kNobody = 0;
constexpr unsigned kCompletionsPerBatch = 64;
// Batches that one turn runs before the caller gets to its other work.
constexpr unsigned kBatchesPerTurn = 64;
// IORING_FEAT_NO_IOWAIT and IORING_ENTER_NO_IOWAIT of Linux 6.15, which liburing 2.3 lacks.
constexpr unsigned kFeatureNoIowait = 1U << 17U;
constexpr unsigned kEnterNoIowait = 1U << 7U;

// An entry holds 32 bits of length. More than a system call would move becomes a short transfer,
// which every caller handles anyway.
unsigned transfer_length(size_t bytes) noexcept {
  constexpr size_t kMost = 0x7ffff000;  // MAX_RW_COUNT of the kernel
  return static_cast<unsigned>(std::min(bytes, kMost));
}

// Like io_uring_submit_and_wait_timeout for one completion, but the wait does not count as iowait.
// By default it does while any operation is pending, and an idle ring has one, for wake().
int submit_and_sleep(io_uring& uring, __kernel_timespec* timeout) noexcept {
  if ((uring.features & kFeatureNoIowait) == 0) {
    io_uring_cqe* first = nullptr;
    return io_uring_submit_and_wait_timeout(&uring, &first, 1, timeout, nullptr);
  }
  // liburing has no call that only shows the queued entries to the kernel.
  uring.sq.sqe_head = uring.sq.sqe_tail;
  std::atomic_ref(*uring.sq.ktail).store(uring.sq.sqe_tail, std::memory_order_release);
  io_uring_getevents_arg wait{};
  wait.ts = reinterpret_cast<uintptr_t>(timeout);
  const auto submitted =
      syscall(SYS_io_uring_enter, uring.ring_fd, io_uring_sq_ready(&uring), 1,
              IORING_ENTER_GETEVENTS | IORING_ENTER_EXT_ARG | kEnterNoIowait, &wait, sizeof wait);
  return submitted < 0 ? -errno : static_cast<int>(submitted);
}

Error setup_error(int error_number) {
  std::string advice =
      "a container's seccomp profile or the sysctl kernel.io_uring_disabled forbids it, or the "
      "kernel is older than 5.19";
  if (error_number == ENOMEM) {
    advice = "the locked-memory limit (ulimit -l) is too low";
  } else if (error_number == EMFILE || error_number == ENFILE) {
    advice = "the open-files limit (ulimit -n) is too low";
  }
  return Error(Code::kUnsupported,
               fmt::format("io_uring does not work here: {}; {}",
                           std::generic_category().message(error_number), advice));
}

// A new ring may get the addresses of one that another thread has closed. liburing maps them by raw
// system calls, so ThreadSanitizer learns of that order only through this.
std::atomic<uint64_t> rings_closed{0};

}  // namespace

class UringRing final : public Ring {
 public:
  UringRing() = default;
  UringRing(const UringRing&) = delete;
  UringRing& operator=(const UringRing&) = delete;
  ~UringRing() override {
    if (!uring_ready_) return;
    rings_closed.fetch_add(1, std::memory_order_release);
    io_uring_queue_exit(&uring_);
  }
  [[nodiscard]] Status open(RingOptions options);

  void accept(Operation& op, int listener) noexcept override;
  void receive(Operation& op, int fd, MutableBytes into, int flags) noexcept override;
  void send(Operation& op, int fd, Bytes from, int flags) noexcept override;
  void send_message(Operation& op, int fd, const msghdr* message, int flags) noexcept override;
  void read(Operation& op, int fd, MutableBytes into, uint64_t offset) noexcept override;
  void write(Operation& op, int fd, Bytes from, uint64_t offset, int rw_flags) noexcept override;
  void read_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                   uint64_t offset) noexcept override;
  void write_vector(Operation& op, int fd, const iovec* parts, uint32_t count, uint64_t offset,
                    int rw_flags) noexcept override;
  void read_registered(Operation& op, int fd, RegisteredAddress into, uint64_t bytes,
                       uint64_t offset) noexcept override;
  void write_registered(Operation& op, int fd, RegisteredAddress from, uint64_t bytes,
                        uint64_t offset, int rw_flags) noexcept override;
  void sync(Operation& op, int fd, bool data_only) noexcept override;
  void allocate(Operation& op, int fd, int mode, uint64_t offset,
                uint64_t length) noexcept override;
  void poll(Operation& op, int fd, uint32_t events) noexcept override;
  void cancel(Operation& target) noexcept override;
  [[nodiscard]] Status register_buffer(MutableBytes memory) noexcept override {
    return tables_.register_buffer(memory);
  }
  void unregister_buffer(const std::byte* memory) noexcept override {
    tables_.unregister_buffer(memory);
  }
  [[nodiscard]] Status register_file(int fd) noexcept override { return tables_.register_file(fd); }
  void unregister_file(int fd) noexcept override { tables_.unregister_file(fd); }
  [[nodiscard]] Result<uint32_t> reserve_driver_buffers(uint32_t count) noexcept override {
    return tables_.reserve_driver_buffers(count);
  }
  void submit() noexcept override;
  [[nodiscard]] Status run_once(Deadline until) noexcept override;
  void wake() noexcept override;

 private:
  void command(Operation& op, int fd, uint32_t number, Bytes bytes,
               uint64_t address) noexcept override;
  [[nodiscard]] io_uring_sqe* next_entry(Operation& op) noexcept;
  [[nodiscard]] Status begin() noexcept REQUIRES(thread_);
  // Submits queued entries and waits for a completion; returns the kernel's result.
  [[nodiscard]] int enter(Deadline until) noexcept REQUIRES(thread_);
  void arm_wake() noexcept REQUIRES(thread_);
  void arm_listeners() noexcept REQUIRES(thread_);
  // Gives an accept that has left `idle_listeners_` to the kernel.
  void resume_accept(IdleListeners::Accept accept) noexcept;
  void queue_accept(Operation& op, int listener) noexcept;
  void run_completions() noexcept REQUIRES(thread_);
  // Makes the entry name the file by its slot, if it has one.
  void use_file(io_uring_sqe* entry, int fd) const noexcept;

  io_uring uring_{};
  bool uring_ready_ = false;
  bool enabled_ = false;
  UniqueFd wake_fd_;
  uint64_t wake_value_ GUARDED_BY(thread_) = 0;
  std::atomic<bool> wake_pending_{false};
  Operation wake_op_ GUARDED_BY(thread_);
  bool wake_armed_ GUARDED_BY(thread_) = false;
  IdleListeners idle_listeners_;
  Operation listeners_op_ GUARDED_BY(thread_){[](Operation&, int32_t) noexcept {}};
  bool listeners_armed_ GUARDED_BY(thread_) = false;
  UringTables tables_{uring_};
};

void UringRing::use_file(io_uring_sqe* entry, int fd) const noexcept {
  const int slot = tables_.file_slot(fd);
  if (slot < 0) return;
  entry->fd = slot;
  entry->flags |= IOSQE_FIXED_FILE;
}

Status UringRing::open(RingOptions options) {
  wake_fd_ = UniqueFd(eventfd(0, EFD_CLOEXEC));
  if (!wake_fd_.valid()) return errno_error(errno, "eventfd");
  // The newest flags first; older kernels (before 6.1, before 6.0) get what they know.
  const std::array<unsigned, 3> flag_sets = {
      IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN,
      IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_COOP_TASKRUN, IORING_SETUP_COOP_TASKRUN};
  int error = 0;
  for (const unsigned flags : flag_sets) {
    io_uring_params params{};
    params.flags = flags | IORING_SETUP_R_DISABLED | IORING_SETUP_CQSIZE | IORING_SETUP_SUBMIT_ALL;
    params.cq_entries = options.entries * 4;
    error = -io_uring_queue_init_params(options.entries, &uring_, &params);
    if (error != EINVAL) break;
  }
  if (error != 0) return setup_error(error);
  (void)rings_closed.load(std::memory_order_acquire);
  uring_ready_ = true;
  return {};
}

io_uring_sqe* UringRing::next_entry(Operation& op) noexcept {
  CHECK(op.complete != nullptr);
  io_uring_sqe* entry = io_uring_get_sqe(&uring_);
  while (entry == nullptr) {
    CHECK(enabled_, "more operations than ring entries before the ring runs");
    const int submitted = io_uring_submit(&uring_);
    CHECK(submitted >= 0 || submitted == -EINTR || submitted == -EBUSY || submitted == -EAGAIN,
          "io_uring_submit failed");
    entry = io_uring_get_sqe(&uring_);
  }
  ++in_flight_;
  return entry;
}

void UringRing::accept(Operation& op, int listener) noexcept {
  if (!idle_listeners_.add({&op, listener})) return queue_accept(op, listener);
  ++in_flight_;
}

void UringRing::resume_accept(IdleListeners::Accept accept) noexcept {
  --in_flight_;
  queue_accept(*accept.op, accept.listener);
}

void UringRing::queue_accept(Operation& op, int listener) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_accept(entry, listener, nullptr, nullptr, SOCK_CLOEXEC);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::receive(Operation& op, int fd, MutableBytes into, int flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_recv(entry, fd, into.data(), transfer_length(into.size()), flags);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::send(Operation& op, int fd, Bytes from, int flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_send(entry, fd, from.data(), transfer_length(from.size()), flags | MSG_NOSIGNAL);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::send_message(Operation& op, int fd, const msghdr* message, int flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_sendmsg(entry, fd, message, static_cast<unsigned>(flags | MSG_NOSIGNAL));
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::read(Operation& op, int fd, MutableBytes into, uint64_t offset) noexcept {
  io_uring_sqe* entry = next_entry(op);
  const unsigned length = transfer_length(into.size());
  const int slot = tables_.buffer_slot(into.data(), into.size());
  if (slot >= 0) {
    io_uring_prep_read_fixed(entry, fd, into.data(), length, offset, slot);
  } else {
    io_uring_prep_read(entry, fd, into.data(), length, offset);
  }
  use_file(entry, fd);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::write(Operation& op, int fd, Bytes from, uint64_t offset, int rw_flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  const unsigned length = transfer_length(from.size());
  const int slot = tables_.buffer_slot(from.data(), from.size());
  if (slot >= 0) {
    io_uring_prep_write_fixed(entry, fd, from.data(), length, offset, slot);
  } else {
    io_uring_prep_write(entry, fd, from.data(), length, offset);
  }
  entry->rw_flags = rw_flags;
  use_file(entry, fd);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::read_registered(Operation& op, int fd, RegisteredAddress into, uint64_t bytes,
                                uint64_t offset) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_rw(IORING_OP_READ_FIXED, entry, fd, nullptr, transfer_length(bytes), offset);
  entry->addr = into.address;
  entry->buf_index = static_cast<uint16_t>(into.index);
  use_file(entry, fd);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::write_registered(Operation& op, int fd, RegisteredAddress from, uint64_t bytes,
                                 uint64_t offset, int rw_flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_rw(IORING_OP_WRITE_FIXED, entry, fd, nullptr, transfer_length(bytes), offset);
  entry->addr = from.address;
  entry->buf_index = static_cast<uint16_t>(from.index);
  entry->rw_flags = rw_flags;
  use_file(entry, fd);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::read_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                            uint64_t offset) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_readv(entry, fd, parts, count, offset);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::write_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                             uint64_t offset, int rw_flags) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_writev2(entry, fd, parts, count, offset, rw_flags);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::sync(Operation& op, int fd, bool data_only) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_fsync(entry, fd, data_only ? IORING_FSYNC_DATASYNC : 0);
  use_file(entry, fd);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::allocate(Operation& op, int fd, int mode, uint64_t offset,
                         uint64_t length) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_fallocate(entry, fd, mode, static_cast<off_t>(offset), static_cast<off_t>(length));
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::poll(Operation& op, int fd, uint32_t events) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_poll_add(entry, fd, events);
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::command(Operation& op, int fd, uint32_t number, Bytes bytes,
                        uint64_t address) noexcept {
  io_uring_sqe* entry = next_entry(op);
  io_uring_prep_rw(IORING_OP_URING_CMD, entry, fd, nullptr, 0, 0);
  entry->off = number;  // its lower half is the command's number
  entry->addr = address;
  // The command area at the end of a 64-byte submission entry.
  auto* const area = reinterpret_cast<std::byte*>(entry) + sizeof *entry - kCommandBytesMax;
  std::memset(area, 0, kCommandBytesMax);
  std::memcpy(area, bytes.data(), bytes.size());
  io_uring_sqe_set_data(entry, &op);
}

void UringRing::cancel(Operation& target) noexcept {
  if (const auto accept = idle_listeners_.take(&target)) resume_accept(*accept);
  Operation nobody{[](Operation&, int32_t) noexcept {}};
  io_uring_sqe* entry = next_entry(nobody);
  --in_flight_;
  io_uring_prep_cancel(entry, &target, 0);
  io_uring_sqe_set_data64(entry, kNobody);
}

void UringRing::submit() noexcept {
  // What the kernel does not take now stays queued for run_once.
  if (enabled_ && io_uring_sq_ready(&uring_) > 0) (void)io_uring_submit(&uring_);
}

Status UringRing::begin() noexcept {
  // Enabling binds a SINGLE_ISSUER ring to this thread.
  // The call itself: liburing 2.3 declares io_uring_enable_rings and does not export it.
  if (syscall(SYS_io_uring_register, uring_.ring_fd, IORING_REGISTER_ENABLE_RINGS, nullptr, 0) !=
      0) {
    return setup_error(errno);
  }
  enabled_ = true;
  wake_op_.complete = [](Operation&, int32_t) noexcept {};
  return {};
}

void UringRing::arm_wake() noexcept {
  read(wake_op_, wake_fd_.get(), {reinterpret_cast<std::byte*>(&wake_value_), sizeof wake_value_},
       0);
  --in_flight_;
  wake_armed_ = true;
}

void UringRing::arm_listeners() noexcept {
  poll(listeners_op_, idle_listeners_.fd(), POLLIN);
  --in_flight_;
  listeners_armed_ = true;
}

int UringRing::enter(Deadline until) noexcept {
  if (until.is_never()) return submit_and_sleep(uring_, nullptr);
  // Compared before subtracting: a deadline far in the past must not wrap.
  const SteadyTime now = std::chrono::steady_clock::now();
  // A zero timeout would still arm a timer and sleep until it fires.
  if (until.when() <= now) return io_uring_submit_and_get_events(&uring_);
  const Duration left = until.when() - now;
  __kernel_timespec wait{.tv_sec = left.count() / 1'000'000'000,
                         .tv_nsec = left.count() % 1'000'000'000};
  return submit_and_sleep(uring_, &wait);
}

Status UringRing::run_once(Deadline until) noexcept {
  thread_.check();
  if (!timers_.empty()) until = until.earlier(Deadline::at(timers_.next_due()));
  if (!enabled_) TRY(begin());
  if (!wake_armed_) arm_wake();
  if (!listeners_armed_ && !idle_listeners_.empty()) arm_listeners();
  const int result = enter(until);
  if (result < 0 && result != -ETIME && result != -EINTR && result != -EBUSY && result != -EAGAIN) {
    return errno_error(-result, "io_uring_enter");
  }
  run_completions();
  if (!timers_.empty()) timers_.fire_due(std::chrono::steady_clock::now());
  return {};
}

void UringRing::run_completions() noexcept {
  std::array<io_uring_cqe*, kCompletionsPerBatch> batch{};
  for (unsigned turn = 0; turn < kBatchesPerTurn; ++turn) {
    const unsigned count = io_uring_peek_batch_cqe(&uring_, batch.data(), kCompletionsPerBatch);
    if (count == 0) break;
    for (unsigned i = 0; i < count; ++i) {
      auto* op = static_cast<Operation*>(io_uring_cqe_get_data(batch[i]));
      const int32_t outcome = batch[i]->res;
      if (op == &wake_op_) {
        wake_armed_ = false;
        // Acquires the writes of this turn's wake() callers: one that finds a wake pending does not
        // signal again, and relies on its work being seen after this.
        (void)wake_pending_.exchange(false, std::memory_order_acq_rel);
      } else if (op == &listeners_op_) {
        listeners_armed_ = false;
        while (const auto accept = idle_listeners_.take_ready()) resume_accept(*accept);
      } else if (op != nullptr) {
        --in_flight_;
        op->complete(*op, outcome);
      }
    }
    io_uring_cq_advance(&uring_, count);
  }
}

void UringRing::wake() noexcept {
  if (wake_pending_.exchange(true, std::memory_order_acq_rel)) return;
  const uint64_t one = 1;
  // The counter cannot overflow: one write per armed read.
  const ssize_t written = ::write(wake_fd_.get(), &one, sizeof one);
  CHECK(written == sizeof one, "eventfd write failed");
}

Result<std::unique_ptr<Ring>> make_uring_ring(RingOptions options) {
  auto ring = std::make_unique<UringRing>();
  TRY(ring->open(options));
  return std::unique_ptr<Ring>(std::move(ring));
}

}  // namespace strata::ring
