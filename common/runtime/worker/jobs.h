// Jobs: long-running operations requested by users. Each has its own thread and reports progress.
//
// Thread rule: from any thread; stop by one, at the end.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::worker {

// Limit on concurrent jobs; kBusy beyond it.
inline constexpr size_t kJobsMax = 8;
// Finished jobs whose status stays available.
inline constexpr size_t kEndedJobsKept = 64;

struct JobProgress {
  std::atomic<uint64_t> done_bytes{0};
  std::atomic<uint64_t> total_bytes{0};  // 0: not known yet
  std::atomic<bool> instant{false};      // once set, new writes are not in the job's snapshot
  std::atomic<bool> cancelled{false};
};

struct JobStatus {
  uint64_t id = 0;
  std::string what;  // "snapshot db-1 of db"
  bool ended = false;
  bool failed = false;
  bool instant = false;         // the snapshot's point in time has passed
  std::string message;          // the final message
  Code code = Code::kInternal;  // if it failed
  uint64_t done_bytes = 0;
  uint64_t total_bytes = 0;  // 0: not known

  // At most 99: only its end completes a job.
  [[nodiscard]] unsigned percent() const {
    if (total_bytes == 0) return 0;
    return static_cast<unsigned>(std::min<uint64_t>(done_bytes * 100 / total_bytes, 99));
  }
};

class Jobs {
 public:
  // Returns the job's final message, or its error.
  using Work = std::function<Result<std::string>(JobProgress&)>;
  // failure_event: the log key for a job that fails.
  explicit Jobs(const char* failure_event) : failure_event_(failure_event) {}
  ~Jobs() { stop(); }
  Jobs(const Jobs&) = delete;
  Jobs& operator=(const Jobs&) = delete;

  [[nodiscard]] Result<uint64_t> begin(std::string what, Work work);
  [[nodiscard]] Result<JobStatus> show(uint64_t id) const;
  [[nodiscard]] std::optional<JobStatus> find_running(const std::string& what) const;
  // kBusy, naming a job, unless all have ended.
  [[nodiscard]] Status check_idle() const;
  // The job fails soon afterwards.
  [[nodiscard]] Status cancel(uint64_t id);
  // Cancels all, waits for them and forgets them. Others may begin meanwhile.
  void clear();
  // Cancels all and waits for them; nothing is begun afterwards.
  void stop();

 private:
  struct Job {
    Job(uint64_t number, std::string text) : id(number), what(std::move(text)) {}
    const uint64_t id;
    const std::string what;
    JobProgress progress;
    std::optional<Result<std::string>> end GUARDED_BY(&Jobs::mutex_);
    JobQueue thread{what, 1, JobQueue::IdleThreads::kEnd};
  };
  [[nodiscard]] JobStatus status_of(const Job& job) const REQUIRES(mutex_);

  const char* const failure_event_;
  mutable Mutex mutex_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  uint64_t last_id_ GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, Job> jobs_ GUARDED_BY(mutex_);
};

}  // namespace strata::worker
