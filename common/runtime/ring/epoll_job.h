// Job: the state of one in-flight operation in the epoll engine, and the system calls that execute
// it.
#pragma once

#include <sys/socket.h>
#include <sys/uio.h>

#include <atomic>
#include <cstdint>

#include "common/runtime/ring/notifier.h"
#include "common/runtime/ring/ring.h"

namespace strata::ring {

struct Job;
class JobList;

// Pool threads push finished jobs here for the ring. This queue outlives those jobs.
struct CompletionQueue {
  std::atomic<Job*> newest{nullptr};     // head of a list linked by `next`
  std::atomic<uint32_t> outstanding{0};  // jobs whose thread may still touch them or this queue
  Notifier notifier;
};

struct Job {
  enum class Call : uint8_t { kAccept, kReceive, kSend, kPoll, kRead, kWrite, kSync, kAllocate };
  // kAtStream: waiting for its descriptor. kAtPool: queued or running in a FilePool. kAtKernel:
  // submitted to kernel AIO.
  enum class Stage : uint8_t { kQueued, kAtStream, kAtPool, kAtKernel, kEnded };

  Operation* op = nullptr;  // null: the job is free
  Job* next = nullptr;
  Job* previous = nullptr;
  Call call = Call::kPoll;
  Stage stage = Stage::kQueued;
  bool socket = true;      // for a stream job: false if the stream is not a socket
  bool data_only = false;  // of a sync
  bool begun = false;      // a pool thread has started it; guarded by the pool's mutex
  int fd = -1;
  int flags = 0;  // of the message, the write or the allocation; the events of a poll
  int32_t result = 0;
  uint32_t queue = 0;  // for a file job: the index of its disk's queue
  uint32_t part_count = 1;
  const iovec* parts = nullptr;     // the caller's; null: `part`
  const msghdr* message = nullptr;  // the caller's, for send_message()
  iovec part{};
  uint64_t offset = 0;
  uint64_t length = 0;  // of an allocation
  CompletionQueue* completions = nullptr;

  [[nodiscard]] const iovec* vector() const noexcept { return parts == nullptr ? &part : parts; }
  // Bytes that a transfer asks for.
  [[nodiscard]] uint64_t bytes() const noexcept;
  // Sets the result and queues the job for its completion callback.
  void end(int32_t its_result, JobList& ended) noexcept;
};

// Jobs in the order in which they were added.
class JobList {
 public:
  [[nodiscard]] bool empty() const noexcept { return first_ == nullptr; }
  [[nodiscard]] Job* first() const noexcept { return first_; }
  [[nodiscard]] Job* last() const noexcept { return last_; }
  void add(Job& job) noexcept {
    job.next = nullptr;
    job.previous = last_;
    (last_ == nullptr ? first_ : last_->next) = &job;
    last_ = &job;
  }
  void remove(Job& job) noexcept {
    (job.previous == nullptr ? first_ : job.previous->next) = job.next;
    (job.next == nullptr ? last_ : job.next->previous) = job.previous;
    job.next = nullptr;
    job.previous = nullptr;
  }
  [[nodiscard]] Job* take() noexcept {
    Job* const job = first_;
    if (job != nullptr) remove(*job);
    return job;
  }

 private:
  Job* first_ = nullptr;
  Job* last_ = nullptr;
};

inline void Job::end(int32_t its_result, JobList& ended) noexcept {
  result = its_result;
  stage = Stage::kEnded;
  ended.add(*this);
}

// The properties of a descriptor that decide how it is read and written.
struct FileKind {
  int32_t error = 0;        // -errno if the descriptor could not be examined
  bool positioned = false;  // a file or a disk: it never waits for a peer
  bool socket = false;
  bool direct = false;  // past the page cache
  uint64_t device = 0;  // the disk that it is on, or is
};
[[nodiscard]] FileKind kind_of(int fd) noexcept;

// These functions return the system call's result, or -errno.

// Tries a stream job without blocking: -EAGAIN if it would block.
[[nodiscard]] int32_t try_stream(const Job& job) noexcept;
// Polls without waiting. Returns the ready subset of `events`, and any error events.
[[nodiscard]] int32_t events_now(int fd, uint32_t events) noexcept;
// Reads as far as the page cache holds the range, so the read may be short; -EAGAIN on a miss.
[[nodiscard]] int32_t read_cached(const Job& job) noexcept;
// Runs a file job, blocking until it is done.
[[nodiscard]] int32_t run_blocking(const Job& job) noexcept;

}  // namespace strata::ring
