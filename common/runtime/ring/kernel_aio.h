// KernelAio: direct reads and writes through Linux native AIO (io_submit), which containers allow
// and which needs no thread. Submission is non-blocking: an operation that would block, such as an
// allocating write, is returned for the thread pool to run.
//
// Thread rule: the ring's thread.
#pragma once

#include <linux/aio_abi.h>

#include <array>
#include <cstdint>

#include "common/runtime/ring/epoll_job.h"

namespace strata::ring {

class KernelAio {
 public:
  // The maximum in flight; the system-wide limit is 65,536 (fs.aio-max-nr).
  static constexpr uint32_t kJobsMax = 256;

  // `notifier` is signalled when a job completes.
  explicit KernelAio(Notifier& notifier) : notifier_(notifier) {}
  // Waits for in-flight jobs.
  ~KernelAio();
  KernelAio(const KernelAio&) = delete;
  KernelAio& operator=(const KernelAio&) = delete;

  // Queues a read or write for the next submit(). False if the queue is full or AIO is unavailable.
  [[nodiscard]] bool add(Job& job) noexcept;
  // Jobs that the kernel rejects go to `refused`, with -errno as their result.
  void submit(JobList& refused) noexcept;
  // Moves completed jobs to `done`. A result of -EAGAIN means that the job would have blocked.
  void collect(JobList& done) noexcept;

 private:
  [[nodiscard]] bool open() noexcept;
  [[nodiscard]] bool has_events() const noexcept;

  Notifier& notifier_;
  aio_context_t context_ = 0;
  bool failed_ = false;     // the AIO context could not be created
  uint32_t in_flight_ = 0;  // submitted and not collected
  uint32_t count_ = 0;      // entries used in the three arrays below
  std::array<iocb, kJobsMax> blocks_;
  std::array<iocb*, kJobsMax> pointers_;
  std::array<Job*, kJobsMax> jobs_;
};

}  // namespace strata::ring
