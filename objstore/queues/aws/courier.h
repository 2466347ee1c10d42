// Dispatcher: the background worker of SQS and SNS, on its own loop. It posts pending messages to
// HTTP subscribers, expires messages, and deletes stored queues that nothing refers to.
//
// Thread rule: attend() from any thread; the rest by one thread that is no loop.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "common/async/gate.h"
#include "common/async/loop_thread.h"
#include "common/base/thread_checker.h"
#include "common/post/poster.h"
#include "objstore/queues/aws/ground.h"

namespace strata::queues {

class Courier {
 public:
  // `deps` outlives this.
  explicit Courier(const Ground& ground) : ground_(ground) {}
  ~Courier() { stop(); }
  Courier(const Courier&) = delete;
  Courier& operator=(const Courier&) = delete;

  // Starts the thread; schedule() works from then on.
  [[nodiscard]] Status start();
  // Starts the periodic scan for work.
  void begin_rounds();
  void stop();
  void attend(const std::string& mailbox);

 private:
  // Also finds what was left by a crash or by another server.
  [[nodiscard]] async::Task<void> make_rounds() REQUIRES(on_loop_);
  [[nodiscard]] async::Task<Status> make_round() REQUIRES(on_loop_);
  void begin_work(const std::string& mailbox) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<void> work_on(std::string mailbox) REQUIRES(on_loop_);
  // Returns whether there is more to do. `queue_id` outlives the task.
  [[nodiscard]] async::Task<Result<bool>> step(const std::string& mailbox, size_t posts);
  [[nodiscard]] async::Task<Result<bool>> post_some(Subscriber subscriber, size_t posts);
  [[nodiscard]] async::Task<void> rest(Duration length) REQUIRES(on_loop_);

  const Ground& ground_;
  post::Poster poster_;  // its own, so that dead subscribers hold up no webhook
  bool running_ = false;
  ThreadChecker on_loop_;
  async::Gate gate_ GUARDED_BY(on_loop_);
  std::set<async::Timer*> resting_ GUARDED_BY(on_loop_);
  std::map<std::string, bool> at_work_ GUARDED_BY(on_loop_);  // true: asked for again meanwhile
  std::unique_ptr<async::LoopThread> thread_;
};

}  // namespace strata::queues
