// Jobs: long-running operations requested by users. Each has its own thread and reports progress.
//
// Thread rule: from any thread; stop by one, at the end.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "blockdev/volume/snapshot/snapshotter.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

// Limit on concurrent jobs; kBusy beyond it.
inline constexpr size_t kJobsMax = 8;
// Finished jobs whose status stays available.
inline constexpr size_t kEndedJobsKept = 64;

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
};

class Jobs {
 public:
  // Returns the job's final message, or its error.
  using Work = std::function<Result<std::string>(JobProgress&)>;
  Jobs() = default;
  ~Jobs();
  Jobs(const Jobs&) = delete;
  Jobs& operator=(const Jobs&) = delete;

  [[nodiscard]] Result<uint64_t> begin(std::string what, Work work);
  [[nodiscard]] Result<JobStatus> show(uint64_t id) const;
  // The job fails soon afterwards.
  [[nodiscard]] Status cancel(uint64_t id);
  // Cancels all, waits for them and forgets them. Others may begin meanwhile.
  void clear();
  // Cancels all and waits for them; nothing is begun afterwards.
  void stop();

 private:
  struct Job {
    std::string what;
    JobProgress progress;
    std::thread thread;
    std::optional<Result<std::string>> end GUARDED_BY(&Jobs::mutex_);
  };
  void forget_old() REQUIRES(mutex_);

  mutable Mutex mutex_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  uint64_t last_id_ GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, std::unique_ptr<Job>> jobs_ GUARDED_BY(mutex_);
};

}  // namespace strata::snapshot
