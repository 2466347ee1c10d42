// Collector: buffers this server's events until subscribers (servers that have listeners) fetch
// them. Events that do not fit are counted as missed; writers never wait.
//
// Thread rule: any thread.
#pragma once

#include <condition_variable>
#include <functional>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"
#include "objstore/services/events/relay_messages.h"

namespace strata::events {

class Collector {
 public:
  static constexpr size_t kBatchBytesMax = 1 * kMiB;
  static constexpr size_t kHeldBytesMax = 16 * kMiB;  // for all subscribers together
  static constexpr size_t kSubscribersMax = 1000;
  static constexpr std::chrono::seconds kForgetAfter{30};  // drops an idle subscriber

  // id: random. set_wanted is told whether keep() needs to be called; it must not call back into
  // the collector. The clock outlives this.
  Collector(uint64_t id, const io::Clock& clock, std::function<void(bool wanted)> set_wanted)
      : id_(id), clock_(clock), set_wanted_(std::move(set_wanted)) {}

  void keep(const object::Event& event);
  // Updates the subscription and returns an encoded EventBatch. The same batch is repeated until a
  // request acknowledges it. Empty after close(), for a request that unsubscribes, and for a new
  // subscriber beyond kSubscribersMax.
  [[nodiscard]] std::string serve_fetch(const FetchRequest& request);
  // Waits until the remaining events are fetched, or the deadline. set_wanted is not called
  // afterwards.
  void close(Deadline deadline);

 private:
  struct SubscriberBuffer {
    BucketNames buckets;
    EventBatch filling;
    EventBatch sent;
    SteadyTime asked{};
  };
  void expire_idle() REQUIRES(mutex_);
  [[nodiscard]] size_t held_bytes() const REQUIRES(mutex_);

  const uint64_t id_;
  const io::Clock& clock_;
  Mutex mutex_;
  std::condition_variable fetched_;
  std::function<void(bool)> set_wanted_ GUARDED_BY(mutex_);          // empty: closed
  std::map<uint64_t, SubscriberBuffer> buffers_ GUARDED_BY(mutex_);  // by subscriber
  uint64_t last_batch_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::events
