// Collector: keeps the events of this server for the servers that have listeners, until their
// gatherers fetch them. What finds no room is counted; nobody ever waits.
//
// Thread rule: any thread.
#pragma once

#include <condition_variable>
#include <functional>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/io/clock.h"
#include "objstore/events/relay_messages.h"

namespace strata::events {

class Collector {
 public:
  static constexpr size_t kParcelBytesMax = 1 * kMiB;
  static constexpr size_t kHeldBytesMax = 16 * kMiB;  // for all gatherers together
  static constexpr size_t kGatherersMax = 1000;
  static constexpr std::chrono::seconds kForgetAfter{30};  // a gatherer that does not ask

  // id: random. set_wanted is told whether keep() is needed; it must not call this.
  // The clock outlives this.
  Collector(uint64_t id, const io::Clock& clock, std::function<void(bool wanted)> set_wanted)
      : id_(id), clock_(clock), set_wanted_(std::move(set_wanted)) {}

  void keep(const object::Event& event);
  // Collects as wished from now on, and gives a packed parcel: the last one again, until the wish
  // has its receipt. Empty if there is nothing to say.
  [[nodiscard]] std::string hand_over(const Wish& wish);
  // Waits until what is left was fetched, or the deadline. set_wanted is not called afterwards.
  void close(Deadline deadline);

 private:
  struct Shelf {
    BucketNames buckets;
    Parcel filling;
    Parcel sent;
    SteadyTime asked{};
  };
  void forget_silent() REQUIRES(mutex_);
  [[nodiscard]] size_t held_bytes() const REQUIRES(mutex_);

  const uint64_t id_;
  const io::Clock& clock_;
  Mutex mutex_;
  std::condition_variable fetched_;
  std::function<void(bool)> set_wanted_ GUARDED_BY(mutex_);  // empty: closed
  std::map<uint64_t, Shelf> shelves_ GUARDED_BY(mutex_);     // by gatherer
  uint64_t last_parcel_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::events
