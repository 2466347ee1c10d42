// Feed: a live stream of events for connected listeners. Nothing is stored.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/deadline.h"
#include "common/runtime/async/task.h"
#include "objstore/services/events/target.h"

namespace strata::object {
class Outbox;
}  // namespace strata::object

namespace strata::store {
class PeerQueries;
}  // namespace strata::store

namespace strata::events {

class Relay;

inline constexpr size_t kListenersMax = 64;
inline constexpr size_t kListenerBytesMax = 1 * kMiB;  // of events that were not fetched yet

struct FeedBatch {
  std::vector<Event> events;  // in order for each key; empty: the deadline has passed
  uint64_t missed = 0;        // dropped after these, because the listener was too slow
};

// Receives events until it is destroyed. It must not outlive its feed.
// Thread rule: one task at a time, on any loop.
class Listener {
 public:
  virtual ~Listener() = default;
  // Returns once every change that begins afterwards is sure to be reported. kBusy if the peers
  // cannot be reached.
  [[nodiscard]] virtual async::Task<Status> ready() = 0;
  // kClosed once the server stops.
  [[nodiscard]] virtual async::Task<Result<FeedBatch>> next(Deadline deadline) = 0;
};

// Thread rule: any thread.
class Feed {
 public:
  // The outbox outlives this.
  explicit Feed(object::Outbox& outbox);
  ~Feed();
  Feed(const Feed&) = delete;
  Feed& operator=(const Feed&) = delete;

  // Includes the changes made through peers that share the store. Call it before serving requests.
  // `peers` outlives this.
  [[nodiscard]] Status join(store::PeerQueries& peers);

  // bucket: empty for all. Uses the filter's kinds, prefix and suffix. kBusy at kListenersMax.
  [[nodiscard]] Result<std::unique_ptr<Listener>> listen(std::string bucket, Subscription filter);
  // Ends all listening, so that requests that wait do not hold up the server's stop.
  void close();

 private:
  class ListenerImpl;
  class ListenerSet;

  object::Outbox& outbox_;
  const std::unique_ptr<ListenerSet> listeners_;
  std::unique_ptr<Relay> relay_;  // null: no other server changes the store
};

}  // namespace strata::events
