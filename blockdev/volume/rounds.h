// Rounds: work that may hang, such as a read from a cluster, done on a thread of its own so that
// those who need it can give up. All who ask during one round share the next.
//
// Thread rule: from any thread that may block. The destructor waits for the round under way.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <thread>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"

namespace strata::volume {

class Rounds {
 public:
  [[nodiscard]] static Result<std::unique_ptr<Rounds>> start(std::function<Status()> work);
  ~Rounds();
  Rounds(const Rounds&) = delete;
  Rounds& operator=(const Rounds&) = delete;

  // How a round ended that began after this call; nothing if the deadline came first.
  [[nodiscard]] std::optional<Status> await(Deadline deadline);

 private:
  explicit Rounds(std::function<Status()> work) : work_(std::move(work)) {}
  void run();

  const std::function<Status()> work_;
  Mutex mutex_;
  std::condition_variable changed_;
  uint64_t wanted_ GUARDED_BY(mutex_) = 0;  // numbers of rounds
  uint64_t begun_ GUARDED_BY(mutex_) = 0;
  uint64_t ended_ GUARDED_BY(mutex_) = 0;
  Status last_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace strata::volume
