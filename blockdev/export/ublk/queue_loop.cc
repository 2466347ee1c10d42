// QueueLoop: the fetch and commit loop, the zero-copy fallback, timeouts and idle memory.
#include "blockdev/export/ublk/queue_loop.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::ublk {
namespace {

constexpr uint32_t kRingEntries = 512;
constexpr Deadline kPast = Deadline::at(SteadyTime::min());
// An idle queue releases its buffers only once it has used this much.
constexpr uint64_t kWorthBytes = 4 * kMiB;
// This many refusals in a row point to the disk, not to one request's page layout.
constexpr uint32_t kRefusalsMax = 64;

Duration overdue_after(Duration request_timeout) noexcept {
  return request_timeout * 9 / 10;
}

#ifndef PR_SET_IO_FLUSHER
#define PR_SET_IO_FLUSHER 57
#endif

// Memory reclaim may write to this very disk, so this thread's allocations must not wait for it.
// io_uring's worker threads inherit the setting.
void become_flusher(uint32_t device) {
  static std::atomic<bool> warned{false};
  if (prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0) == 0 || warned.exchange(true)) return;
  log::warning("ublk.no_io_flusher",
               {{"device", device},
                {"advice",
                 "give the server CAP_SYS_RESOURCE (root has it), or a host that is short "
                 "of memory may stand still"}});
}

}  // namespace

Result<std::unique_ptr<QueueLoop>> QueueLoop::start(std::unique_ptr<QueueChannel> channel,
                                                    const DeviceInfo& info,
                                                    device::BlockDevice& disk,
                                                    Instruments& instruments,
                                                    const Timing& timing) {
  TRY_ASSIGN(auto ring, ring::Ring::create({.entries = kRingEntries}));
  std::unique_ptr<QueueLoop> self(
      new QueueLoop(std::move(channel), info, disk, instruments, timing, std::move(ring)));
  TRY(self->make_slots());
  std::promise<Status> ready;
  std::future<Status> begun = ready.get_future();
  auto run = [loop = self.get(), promise = std::move(ready)]() mutable {
    loop->run(std::move(promise));
  };
  TRY_ASSIGN(self->thread_, start_thread("a ublk device", std::move(run)));
  TRY(begun.get());
  return self;
}

QueueLoop::QueueLoop(std::unique_ptr<QueueChannel> channel, const DeviceInfo& info,
                     device::BlockDevice& disk, Instruments& instruments, const Timing& timing,
                     std::unique_ptr<ring::Ring> ring)
    : ring_(std::move(ring)),
      channel_(std::move(channel)),
      disk_(disk),
      instruments_(instruments),
      user_copy_((info.flags & kUserCopy) != 0),
      auto_buffers_((info.flags & kAutoBuffers) != 0),
      gives_back_((info.flags & (kUserCopy | kIoctlEncode)) != 0),
      unprivileged_((info.flags & kUnprivileged) != 0),
      timing_(timing),
      device_(info.device),
      limits_{.device_bytes = disk.geometry().size_bytes,
              .request_bytes_max = info.request_bytes_max,
              .capabilities = disk.capabilities()},
      slots_(info.depth) {
  // Zero copy needs user copy as its fallback.
  if (auto_buffers_ && user_copy_)
    registered_alignment_ = limits_.capabilities.registered_alignment;
}

Status QueueLoop::make_slots() {
  void* const memory = mmap(nullptr, memory_bytes(), PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (memory == MAP_FAILED) return errno_error(errno, "buffers of a ublk device");
  memory_ = static_cast<std::byte*>(memory);
  for (size_t i = 0; i < slots_.size(); ++i) {
    Slot& slot = slots_[i];
    slot.loop = this;
    slot.tag = static_cast<uint16_t>(i);
    slot.data.memory = memory_ + i * limits_.request_bytes_max;
    if (unprivileged_) slot.spare = slot.data.memory + memory_bytes() / 2;
    slot.arrived.slot = &slot;
    slot.arrived.complete = [](ring::Operation& op, int32_t result) noexcept {
      Slot& here = *static_cast<Arrived&>(op).slot;
      here.loop->arrived(here, result);
    };
    slot.complete = [](device::IoRequest& request, int32_t error) noexcept {
      auto& here = static_cast<Slot&>(request);
      here.loop->completed(here, error);
    };
  }
  return {};
}

QueueLoop::~QueueLoop() {
  request_stop();
  if (thread_.joinable()) thread_.join();
  // Closing the ring cancels the pending fetches; only then may the device be closed.
  ring_.reset();
  if (memory_ != nullptr) munmap(memory_, memory_bytes());
}

void QueueLoop::request_stop() noexcept {
  stop_.store(true, std::memory_order_release);
  ring_->wake();
}

void QueueLoop::run(std::promise<Status> ready) {
  own_thread_.check();
  become_flusher(device_);
  Status begun = offer_all();
  const bool serves = begun.ok();
  ready.set_value(std::move(begun));
  while (serves) {
    const bool stopping = stop_.load(std::memory_order_acquire);
    if (stopping) block_->stop_throttling();
    if (in_device_ == 0 && (stopping || offered_ == 0)) break;
    const bool may_rest = gives_back_ && in_device_ == 0 && used_bytes_ >= kWorthBytes;
    if (!may_rest) {
      turn(Deadline::never());
      continue;
    }
    const Deadline rest = Deadline::after(timing_.idle_time);
    quiet_ = true;
    turn(rest);
    if (quiet_ && in_device_ == 0 && rest.passed(std::chrono::steady_clock::now()))
      give_memory_back();
  }
  if (serves) turn(kPast);  // sends the last commits
  block_.reset();
}

Status QueueLoop::offer_all() {
  // The ring and the tags are this thread's from now on.
  TRY(ring_->run_once(kPast));
  if (auto_buffers_) {
    TRY_ASSIGN(const uint32_t first,
               ring_->reserve_driver_buffers(static_cast<uint32_t>(slots_.size())));
    for (Slot& slot : slots_) slot.data.buffer = first + slot.tag;
  }
  TRY_ASSIGN(block_, disk_.open_queue(*ring_));
  for (Slot& slot : slots_) {
    ++offered_;
    channel_->fetch(*ring_, slot.arrived, slot.tag, slot.data);
  }
  // A refused fetch completes at once, so one poll finds it.
  TRY(ring_->run_once(kPast));
  if (refused_ == 0) return {};
  return errno_error(-refused_, fmt::format("offering requests to /dev/ublkb{}", device_));
}

void QueueLoop::turn(Deadline until) {
  const Status done = ring_->run_once(until.earlier(Deadline::at(next_overdue_)));
  CHECK(done.ok(), done.ok() ? std::string() : done.error().message);
  if (unprivileged_) fail_overdue();
}

void QueueLoop::fail_overdue() noexcept {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (now < next_overdue_) return;
  next_overdue_ = SteadyTime::max();
  for (Slot& slot : slots_) {
    if (!slot.in_device || slot.overdue) continue;
    const SteadyTime due = slot.started + overdue_after(timing_.request_timeout);
    if (now < due) {
      next_overdue_ = std::min(next_overdue_, due);
      continue;
    }
    if (timing_.overdue.fetch_add(1) == 0) {
      log::error(
          "ublk.request_overdue",
          {{"device", device_}, {"advice", "requests fail until the volume's disk answers"}});
    }
    slot.overdue = true;
    std::swap(slot.data.memory, slot.spare);
    count(slot, -EIO);
    commit(slot, -EIO);
  }
}

void QueueLoop::arrived(Slot& slot, int32_t result) noexcept {
  own_thread_.check();
  --offered_;
  quiet_ = false;
  if (result == 0) {
    // While stopping, leave the request: the kernel reissues it to the next server.
    if (!stop_.load(std::memory_order_relaxed)) return begin(slot);
    // An unprivileged device has no next server.
    if (unprivileged_) commit(slot, -EIO);
    return;
  }
  const bool first = refused_ == 0;
  refused_ = result < 0 ? result : -EPROTO;
  if (refused_ == -ENODEV || !first) return;  // device stopped, or already logged
  log::error("ublk.offer_refused", {{"device", device_},
                                    {"tag", uint64_t{slot.tag}},
                                    {"error", errno_error(-refused_, "the kernel").message}});
}

void QueueLoop::begin(Slot& slot) noexcept {
  slot.started = std::chrono::steady_clock::now();
  if (unprivileged_) {
    if (timing_.overdue.load() > 0) return commit(slot, -EIO);
    slot.hold_until_max = slot.started + timing_.request_timeout * 2 / 3;
    next_overdue_ = std::min(next_overdue_, slot.started + overdue_after(timing_.request_timeout));
  }
  const IoDescriptor descriptor = channel_->descriptor(slot.tag);
  Validation validation = validate(descriptor, limits_, slot);
  if (validation.past_end) {
    // The disk may have grown.
    limits_.device_bytes = disk_.geometry().size_bytes;
    validation = validate(descriptor, limits_, slot);
  }
  if (validation.error != 0) {
    instruments_.refused_requests.add();
    return commit(slot, validation.error);
  }
  const bool fua = (descriptor.op_flags & kFlagFua) != 0;
  if (fua) instruments_.fua_requests.add();
  slot.requested_op = slot.op;
  slot.flush_after = fua && !slot.fua && slot.op != device::Op::kFlush;
  slot.buffer = {};
  slot.registered = {};
  slot.data_bytes = 0;
  if (slot.op == device::Op::kRead || slot.op == device::Op::kWrite) {
    slot.data_bytes = static_cast<uint32_t>(slot.length);
    return move_data(slot, (descriptor.op_flags & kFlagNoBuffer) != 0);
  }
  submit(slot);
}

void QueueLoop::move_data(Slot& slot, bool no_buffer) noexcept {
  const bool fits = registered_alignment_ != 0 && !no_buffer &&
                    (slot.offset | slot.length) % registered_alignment_ == 0;
  if (!fits) return copy(slot);
  slot.registered.index = slot.data.buffer;
  submit(slot);
}

// Serves the request without zero copy, through the slot's buffer.
void QueueLoop::copy(Slot& slot) noexcept {
  slot.registered = {};
  slot.length = slot.data_bytes;
  slot.buffer = {slot.data.memory, slot.length};
  used_bytes_ += slot.length;
  if (user_copy_ && slot.op == device::Op::kWrite) {
    const int32_t error = channel_->copy_in(slot.tag, slot.buffer);
    if (error != 0) return commit(slot, error);
  }
  submit(slot);
}

// Whether the disk refused the registered buffer, so that the data must be copied.
bool QueueLoop::refused_registered(Slot& slot, int32_t error) noexcept {
  if (!slot.registered.exists()) return false;
  if (error != -EINVAL) {
    instruments_.zero_copy_requests.add();
    refusals_ = 0;
    return false;
  }
  if (++refusals_ == kRefusalsMax) {
    registered_alignment_ = 0;
    log::warning("ublk.zero_copy_refused",
                 {{"device", device_},
                  {"advice", "the volume's disk cannot use the kernel's pages; data is copied"}});
  }
  return true;
}

void QueueLoop::submit(Slot& slot) noexcept {
  ++in_device_;
  slot.in_device = true;
  block_->submit(slot);
}

void QueueLoop::completed(Slot& slot, int32_t error) noexcept {
  own_thread_.check();
  --in_device_;
  slot.in_device = false;
  if (std::exchange(slot.overdue, false)) {
    timing_.overdue.fetch_sub(1);
    return;
  }
  if (refused_registered(slot, error)) return copy(slot);
  if (error == 0 && user_copy_ && slot.op == device::Op::kRead && !slot.registered.exists()) {
    error = channel_->copy_out(slot.tag, slot.buffer);
  }
  if (error == 0 && std::exchange(slot.flush_after, false)) {
    slot.op = device::Op::kFlush;
    slot.buffer = {};
    slot.registered = {};
    slot.offset = 0;
    slot.length = 0;
    return submit(slot);
  }
  count(slot, error);
  commit(slot, error);
}

void QueueLoop::count(const Slot& slot, int32_t error) noexcept {
  const device::ProtocolMetrics::PerOp& op = instruments_.of(slot.requested_op);
  op.requests->add();
  op.seconds->observe(std::chrono::steady_clock::now() - slot.started);
  if (error != 0) return op.errors->add();
  if (slot.requested_op == device::Op::kRead) instruments_.read_bytes.add(slot.data_bytes);
  if (slot.requested_op == device::Op::kWrite) instruments_.written_bytes.add(slot.data_bytes);
}

void QueueLoop::commit(Slot& slot, int32_t error) noexcept {
  // For requests without data the kernel asks only whether it is an error.
  const int32_t result =
      error == 0 ? static_cast<int32_t>(slot.data_bytes) : to_kernel_error(error);
  ++offered_;
  quiet_ = false;
  channel_->commit_and_fetch(*ring_, slot.arrived, slot.tag, result, slot.data);
}

void QueueLoop::give_memory_back() noexcept {
  used_bytes_ = 0;
  // A failure only leaves the memory allocated.
  (void)madvise(memory_, memory_bytes(), MADV_DONTNEED);
}

}  // namespace strata::ublk
