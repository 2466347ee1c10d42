// Scheduler: runs each background worker on its own thread, enforces its rate limit, and takes the
// operator's commands: start, pause, resume, rate, list. Their settings survive a restart.
//
// Thread rule: add and start by one thread; stop and the destructor by one thread afterwards;
// everything else from any thread in between. Commands that change settings block on a file.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/worker/schedule.h"
#include "common/runtime/worker/settings.h"
#include "common/runtime/worker/worker.h"

namespace strata::worker {

inline constexpr size_t kWorkersMax = 32;

// A snapshot of one worker's state.
struct WorkerStatus {
  std::string name;
  std::string purpose;
  State state = State::kIdle;
  uint64_t rate = 0;  // bytes a second; 0: no limit
  bool rate_is_default = true;
  Progress progress;
  uint64_t bytes = 0;     // that its steps have read or written since the start
  uint32_t failures = 0;  // in a row
  std::string reason;     // of the last failure, while failures > 0
  // Until the next step; absent while it is paused or stepping.
  std::optional<std::chrono::milliseconds> next;
  JSON_FIELDS(WorkerStatus, name, purpose, state, rate, rate_is_default, progress, bytes, failures,
              reason, nullable(named("next_ms", next)))
};

class Scheduler {
 public:
  // Reads the settings at `path`. A file that cannot be read is reported in the log and replaced at
  // the next change: workers with their defaults are better than a server that does not start.
  // Files and clock outlive the scheduler.
  Scheduler(io::FileSystem& files, std::string path, const io::Clock& clock);
  ~Scheduler();
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  // Before start. default_rate: bytes a second; 0: no limit. The worker outlives the scheduler.
  // Names are unique; at most kWorkersMax.
  void add(Worker& worker, uint64_t default_rate);
  // kBusy if a worker's thread cannot be started; destroy the scheduler then.
  [[nodiscard]] Status start();
  // Starts no further steps. kTimeout, naming the worker, if a step is still running at the
  // deadline; the destructor waits for it without one.
  [[nodiscard]] Status stop(Deadline deadline);

  [[nodiscard]] std::vector<WorkerStatus> list() const;
  // For an unknown name, this and the following methods return kNotFound with the valid names.
  [[nodiscard]] Result<WorkerStatus> show(std::string_view name) const;
  // Begins a pass now, or wakes the one in progress. kConflict while it is paused.
  [[nodiscard]] Status begin(std::string_view name);
  // A running step finishes first.
  [[nodiscard]] Status pause(std::string_view name);
  [[nodiscard]] Status resume(std::string_view name);
  // Bytes a second; 0: no limit; absent: the default again.
  [[nodiscard]] Status set_rate(std::string_view name, std::optional<uint64_t> rate);
  // Resumes all workers and restores their default rates.
  [[nodiscard]] Status use_defaults();
  [[nodiscard]] SettingsByName all_settings() const;
  // Workers that `wanted` lacks get their defaults. Names of no worker have no effect.
  [[nodiscard]] Status use_settings(const SettingsByName& wanted);
  // Calls `task` while no worker is in a step. kBusy, naming the worker, if a step is still running
  // after `timeout`. One call at a time.
  [[nodiscard]] Status between_steps(Duration timeout, const std::function<Status()>& task);

  // Call after moving the clock manually: every thread reads it again.
  void clock_moved();

 private:
  struct Slot;
  [[nodiscard]] Result<Slot*> find(std::string_view name) const;
  [[nodiscard]] WorkerStatus status_of(const Slot& slot) const REQUIRES(mutex_);
  void load();
  [[nodiscard]] Status change(std::string_view name, const std::function<void(Settings&)>& edit);
  void work(Slot& slot);

  io::FileSystem& files_;
  const std::string path_;
  const io::Clock& clock_;
  Mutex settings_mutex_ ACQUIRED_BEFORE(mutex_);  // one change of settings at a time
  SettingsByName settings_ GUARDED_BY(settings_mutex_);
  mutable Mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool held_ GUARDED_BY(mutex_) = false;      // by between_steps()
  bool started_ = false;                      // by the thread that starts
  std::vector<std::unique_ptr<Slot>> slots_;  // fixed once started
};

}  // namespace strata::worker
