// Sets up the native AIO context, submits jobs and reaps their events.
#include "common/runtime/ring/kernel_aio.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <ctime>

namespace strata::ring {
namespace {

// The header of the completion ring, whose address is the context id. Other kernels, such as
// gVisor, have a different layout.
struct EventsHead {
  uint32_t id;
  uint32_t capacity;
  uint32_t head;
  uint32_t tail;
  uint32_t magic;
};
constexpr uint32_t kEventsMagic = 0xa10a10a1;
constexpr size_t kEventsAtATime = 64;

}  // namespace

KernelAio::~KernelAio() {
  if (context_ != 0) ::syscall(SYS_io_destroy, context_);
}

bool KernelAio::open() noexcept {
  if (context_ == 0 && !failed_) failed_ = ::syscall(SYS_io_setup, kJobsMax, &context_) != 0;
  return !failed_;
}

bool KernelAio::add(Job& job) noexcept {
  if (in_flight_ + count_ == kJobsMax || !open()) return false;
  iocb& block = blocks_[count_];
  block = iocb{};
  block.aio_data = reinterpret_cast<uint64_t>(&job);
  block.aio_lio_opcode = job.call == Job::Call::kRead ? IOCB_CMD_PREADV : IOCB_CMD_PWRITEV;
  block.aio_fildes = static_cast<uint32_t>(job.fd);
  block.aio_buf = reinterpret_cast<uint64_t>(job.vector());
  block.aio_nbytes = job.part_count;
  block.aio_offset = static_cast<int64_t>(job.offset);
  const int flags = job.call == Job::Call::kWrite ? job.flags : 0;
  block.aio_rw_flags = flags | RWF_NOWAIT;
  block.aio_flags = IOCB_FLAG_RESFD;
  block.aio_resfd = static_cast<uint32_t>(notifier_.fd());
  pointers_[count_] = &block;
  jobs_[count_] = &job;
  ++count_;
  return true;
}

void KernelAio::submit(JobList& refused) noexcept {
  for (uint32_t at = 0; at < count_;) {
    const long taken = ::syscall(SYS_io_submit, context_, count_ - at, pointers_.data() + at);
    if (taken > 0) {
      at += static_cast<uint32_t>(taken);
      in_flight_ += static_cast<uint32_t>(taken);
      continue;
    }
    // io_submit stops at a job that it rejects, and returns the error only if that job is first.
    Job& job = *jobs_[at++];
    job.result = taken < 0 ? -errno : -EAGAIN;
    refused.add(job);
  }
  count_ = 0;
}

bool KernelAio::has_events() const noexcept {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel's
  auto* const events = reinterpret_cast<EventsHead*>(context_);
  if (events->magic != kEventsMagic) return true;
  return std::atomic_ref(events->tail).load(std::memory_order_acquire) != events->head;
}

void KernelAio::collect(JobList& done) noexcept {
  std::array<io_event, kEventsAtATime> events;
  while (in_flight_ > 0 && has_events()) {
    timespec no_time{};
    const long count =
        ::syscall(SYS_io_getevents, context_, 0L, kEventsAtATime, events.data(), &no_time);
    if (count <= 0) return;
    in_flight_ -= static_cast<uint32_t>(count);
    for (long i = 0; i < count; ++i) {
      const io_event& event = events[static_cast<size_t>(i)];
      // NOLINTNEXTLINE(performance-no-int-to-ptr): given as one
      Job& job = *reinterpret_cast<Job*>(event.data);
      job.result = static_cast<int32_t>(event.res);
      done.add(job);
    }
  }
}

}  // namespace strata::ring
