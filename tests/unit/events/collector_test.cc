// What a server keeps for the listeners of others.
#include "objstore/services/events/collector.h"

#include <gtest/gtest.h>

namespace strata::events {
namespace {

class Collecting : public ::testing::Test, public io::Clock {
 protected:
  [[nodiscard]] SteadyTime steady_now() const override { return now; }
  [[nodiscard]] io::WallTime wall_now() const override { return {}; }

  void change(const std::string& bucket, const std::string& key) {
    object::Event event{.bucket = bucket};
    event.object.key = key;
    event.object.version_id = "null";
    event.object.etag = "e";
    collector.keep(event);
  }
  // The keys in the next parcel. arrives: else the gatherer never gets it.
  std::vector<std::string> fetch(bool arrives = true) {
    batch = unpack_batch(
                collector.serve_fetch(unpack_fetch_request(pack_fetch_request(request)).value()))
                .value();
    if (arrives) request.acks[batch.collector] = batch.number;
    std::vector<object::Event> events;
    EXPECT_TRUE(unpack_events(batch.events, events).ok());
    std::vector<std::string> keys;
    keys.reserve(events.size());
    for (const object::Event& event : events) keys.push_back(event.object.key);
    return keys;
  }

  SteadyTime now{std::chrono::hours(1)};
  bool wanted = false;
  Collector collector{7, *this, [this](bool is_wanted) { wanted = is_wanted; }};
  FetchRequest request{.subscriber = 1, .buckets = {"box"}};
  EventBatch batch;
};

TEST_F(Collecting, a_parcel_comes_again_until_it_has_arrived) {
  fetch();
  EXPECT_TRUE(wanted);
  change("box", "a");
  change("other", "x");
  EXPECT_EQ(fetch(false), std::vector<std::string>{"a"});
  change("box", "b");
  EXPECT_EQ(fetch(), std::vector<std::string>{"a"});
  EXPECT_EQ(fetch(), std::vector<std::string>{"b"});
  request.buckets.clear();
  EXPECT_EQ(collector.serve_fetch(request), "");
  EXPECT_FALSE(wanted);
}

TEST_F(Collecting, what_finds_no_room_is_counted) {
  fetch();
  constexpr size_t kChanges = 1500;
  for (size_t i = 0; i < kChanges; ++i) change("box", std::string(1000, 'k'));
  const size_t kept = fetch().size();
  EXPECT_LE(kept, Collector::kBatchBytesMax / 1000);
  EXPECT_EQ(kept + batch.missed["box"], kChanges);
}

TEST_F(Collecting, a_silent_gatherer_costs_nothing_and_learns_that_it_was_forgotten) {
  fetch();
  now += 2 * Collector::kForgetAfter;
  change("box", "a");
  EXPECT_FALSE(wanted);
  EXPECT_TRUE(fetch().empty());
  EXPECT_EQ(batch.missed[""], 1U);
}

}  // namespace
}  // namespace strata::events
