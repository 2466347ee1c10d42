// FileQueues: per-disk queues that pass the epoll engine's file operations to kernel AIO or a
// FilePool, and collect their completions.
//
// Thread rule: the ring's thread.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "common/runtime/ring/file_pool.h"
#include "common/runtime/ring/kernel_aio.h"

namespace strata::ring {

class FileQueues {
 public:
  // Completed jobs are appended to `ended`.
  FileQueues(CompletionQueue& completions, JobList& ended)
      : completions_(completions), ended_(ended) {}
  // Waits until no thread is inside a job; those that have not begun must have been withdrawn.
  ~FileQueues();
  FileQueues(const FileQueues&) = delete;
  FileQueues& operator=(const FileQueues&) = delete;

  // Completes the job now if the page cache can serve it, else queues it for the next dispatch().
  // Returns false, and does nothing, for a transfer on a stream.
  [[nodiscard]] bool begin(Job& job) noexcept;
  void dispatch() noexcept;
  // Dequeues a job and returns it to the caller. False if it has already started.
  [[nodiscard]] bool withdraw(Job& job) noexcept;
  // Ends the jobs that threads have done.
  void collect() noexcept;

  // Caches the descriptor's FileKind, which saves a lookup for each job.
  [[nodiscard]] Status register_file(int fd) noexcept;
  void unregister_file(int fd) noexcept;

 private:
  struct RegisteredFile {
    int fd = -1;
    uint32_t uses = 0;
    FileKind kind;
  };
  struct Queue {
    uint64_t device = 0;
    std::shared_ptr<FilePool> pool;
    JobList jobs;  // not handed over yet
    uint32_t job_count = 0;
    bool by_kernel = true;  // direct I/O uses kernel AIO, until that refuses a transfer
  };
  [[nodiscard]] FileKind known_kind(int fd) const noexcept;
  [[nodiscard]] uint32_t queue_of(uint64_t device) noexcept;
  // Queues the job for the thread pool.
  void add(Job& job) noexcept;
  void add_refused(JobList& jobs) noexcept;

  CompletionQueue& completions_;
  JobList& ended_;
  KernelAio aio_{completions_.notifier};
  std::vector<Queue> queues_;
  std::array<RegisteredFile, Ring::kFilesMax> files_{};
  uint32_t files_end_ = 0;  // no slot from here on is used
};

}  // namespace strata::ring
