// JobList: the console jobs of all servers that share a KeyValueStore. Each server publishes its
// own jobs when the list is read, and every second while one is running.
//
// Thread rule: any thread that may block.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/loop_threads.h"
#include "common/runtime/worker/job_queue.h"
#include "objstore/services/sessions/key_value_store.h"

namespace strata::sessions {

enum class JobState : char {
  kRunning = 'r',
  kEnded = 'e',
  kLost = 'l',  // its server stopped reporting while it ran
};

struct Job {
  uint64_t number = 0;
  JobState state = JobState::kRunning;
  std::string text;  // opaque status, written by its server
};

class JobList {
 public:
  static constexpr size_t kKeptMax = 20;  // older ones go once they no longer run
  static constexpr std::chrono::seconds kLostAfter{30};

  // own: the jobs of this server as they are now. The store and loops outlive this.
  JobList(KeyValueStore& kv_store, async::LoopThreads& loops, std::function<std::vector<Job>()> own)
      : kv_store_(kv_store), loops_(loops), own_(std::move(own)) {}
  // Publishes the final state of this server's jobs.
  ~JobList();
  JobList(const JobList&) = delete;
  JobList& operator=(const JobList&) = delete;

  // Allocates a job number greater than all earlier ones, calls `start` with it and returns it.
  [[nodiscard]] Result<uint64_t> add(const std::function<Status(uint64_t number)>& start);
  // Newest first.
  [[nodiscard]] Result<std::vector<Job>> list();

 private:
  [[nodiscard]] async::Task<Result<std::vector<Job>>> read();
  [[nodiscard]] Status write_own() REQUIRES(mutex_);

  KeyValueStore& kv_store_;
  async::LoopThreads& loops_;
  const std::function<std::vector<Job>()> own_;

  Mutex mutex_;                                 // held while jobs are written
  std::set<uint64_t> open_ GUARDED_BY(mutex_);  // own jobs whose end is not written yet
  worker::JobQueue writer_{"the console's jobs"};
};

}  // namespace strata::sessions
