// FilePool: the threads that run one disk's blocking file operations for all epoll rings.
//
// Each disk has its own pool, so that a hung disk does not stall the others. Threads start on
// demand, up to kThreadsMax, and exit after an idle period.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <memory>

#include "common/runtime/ring/epoll_job.h"

namespace strata::ring {

class FilePool {
 public:
  // Also the most operations that this pool gives its disk at a time.
  static constexpr uint32_t kThreadsMax = 32;

  // The disk's shared pool, which lives as long as it is referenced.
  [[nodiscard]] static std::shared_ptr<FilePool> of_device(uint64_t device);
  FilePool();
  // No job may be left.
  ~FilePool();
  FilePool(const FilePool&) = delete;
  FilePool& operator=(const FilePool&) = delete;

  // Runs each job and pushes it onto its completion queue. `count` is the length of the list.
  void add(JobList& jobs, uint32_t count) noexcept;
  // Dequeues a job and returns it to the caller. False if it has already started.
  [[nodiscard]] bool withdraw(Job& job) noexcept;

 private:
  struct State;
  static void work(const std::shared_ptr<State>& state) noexcept;
  std::shared_ptr<State> state_;  // the threads hold it too
};

}  // namespace strata::ring
