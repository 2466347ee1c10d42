// Dispatcher: the background worker of SQS and SNS, on its own loop. It posts pending messages to
// HTTP subscribers, runs move tasks, expires messages, and deletes stored queues that nothing
// refers to.
//
// Thread rule: schedule() and scan_all_next() from any thread; the rest from one thread that is not
// an event loop.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <set>

#include "common/base/thread_checker.h"
#include "common/net/http_client/http_client.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/async/task_group.h"
#include "objstore/api/sqs_sns/deps.h"

namespace strata::queues {

class Dispatcher {
 public:
  // `deps` outlives this.
  explicit Dispatcher(const Deps& deps) : deps_(deps) {}
  ~Dispatcher() { stop(); }
  Dispatcher(const Dispatcher&) = delete;
  Dispatcher& operator=(const Dispatcher&) = delete;

  // Starts the thread; schedule() works from then on.
  [[nodiscard]] Status start();
  // Starts the periodic scan for work.
  void start_scanning();
  void stop();
  void schedule(const std::string& queue_id);
  // Makes the next periodic scan visit all queues, as the first does.
  void scan_all_next() { scan_all_ = true; }
  // pause() blocks until the steps and posts under way have ended. resume() begins a scan of all
  // queues, which finds the work that was put aside. A cancelled post counts as failed.
  void pause(bool cancel_posts);
  void resume();

 private:
  // The periodic scan. It also finds work left by a crash or by a peer.
  [[nodiscard]] async::Task<void> scan_periodically() REQUIRES(on_loop_);
  [[nodiscard]] async::Task<Status> make_round() REQUIRES(on_loop_);
  void begin_work(const std::string& queue_id) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<void> work_on(std::string queue_id) REQUIRES(on_loop_);
  // Returns whether there is more to do. `queue_id` outlives the task. posts: 0 for the scan, which
  // must not wait.
  [[nodiscard]] async::Task<Result<bool>> step(const std::string& queue_id, size_t posts)
      REQUIRES(on_loop_);
  // Runs the queue's active task to its end, unless a peer does. `queue` outlives the task.
  [[nodiscard]] async::Task<Status> run_move_task(const Resource& queue) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<Result<bool>> post_some(Subscriber subscriber, std::string key_id,
                                                    size_t posts) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<void> rest(Duration length) REQUIRES(on_loop_);
  void end_rests() REQUIRES(on_loop_);
  [[nodiscard]] bool is_halted() const REQUIRES(on_loop_) { return paused_ || tasks_.closed(); }

  const Deps& deps_;
  std::atomic<bool> posts_cancelled_{false};
  http_client::HttpClient http_client_;  // its own, so that dead subscribers hold up no webhook
  async::KeyMutex moving_{4};            // bounds the memory of move tasks
  bool running_ = false;
  bool scans_ = false;
  std::atomic<bool> scan_all_{true};
  ThreadChecker on_loop_;
  bool paused_ GUARDED_BY(on_loop_) = false;
  std::string scanned_to_ GUARDED_BY(on_loop_);  // the last SQS queue id visited
  async::TaskGroup tasks_ GUARDED_BY(on_loop_);
  std::set<async::Timer*> resting_ GUARDED_BY(on_loop_);
  std::map<std::string, bool> at_work_ GUARDED_BY(on_loop_);  // true: scheduled again meanwhile
  std::set<std::string> refusing_ GUARDED_BY(on_loop_);       // of those, the ones that were logged
  std::unique_ptr<async::LoopThread> thread_;
};

}  // namespace strata::queues
