// Power cuts while objects change and their events are delivered. After each start: every change
// that is there has had its event, no other has, and a key's events first came in its order.
#include <gtest/gtest.h>

#include <set>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/event_fixture.h"
#include "tests/support/manual_clock.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/seeds.h"
#include "tests/unit/replica/reserve_wait.h"

namespace strata::events {
namespace {

constexpr size_t kEventDrives = 4;  // with three copies, so that keys lie on different ones
constexpr int kChangesOfKey = 25;

// A request's id is the object's content type, or begins with '-' if it deletes.
struct ChangedKey {
  std::string name;
  std::vector<std::string> made{};
  std::string doubted{};
  int requests = 0;

  [[nodiscard]] bool exists() const { return !made.empty() && !made.back().starts_with('-'); }
};

async::Task<int> change_key(testing::EventServer& server, ChangedKey& key, uint64_t seed) {
  SeededRandom random(seed);
  for (int done = 0; done < kChangesOfKey; ++done) {
    const bool removes = key.exists() && random.below(3) == 0;
    key.doubted = (removes ? "-" : "") + std::to_string(++key.requests);
    async::Task<Status> change =
        removes ? server.remove(key.name, key.doubted) : server.put(key.name, key.doubted);
    const Status changed = co_await std::move(change);
    if (!changed.ok()) co_return done;
    key.made.push_back(std::exchange(key.doubted, {}));
  }
  co_return kChangesOfKey;
}

class EventsCrash {
 public:
  explicit EventsCrash(uint64_t seed)
      : random_(seed), fixture_(std::vector<io::FileSystem*>(kEventDrives, &disk_), 3, seed) {}

  void run(int cuts, bool refusals) {
    start();
    ASSERT_TRUE(fixture_.run(server_->objects.create_bucket({.name = "box"})).ok());
    ASSERT_TRUE(fixture_.run(server_->subscribe({testing::puts_and_deletes("one")})).ok());
    for (int cut = 0; cut < cuts && !::testing::Test::HasFailure(); ++cut) {
      target_->dead = random_.below(3) == 0;
      if (refusals) target_->refuses = keys_[random_.below(keys_.size())].name.front();
      disk_.cut_after(random_.below(300));
      std::vector<async::Task<int>> clients;
      clients.reserve(keys_.size());
      for (ChangedKey& key : keys_)
        clients.push_back(change_key(*server_, key, random_.next_u64()));
      static_cast<void>(fixture_.run(async::when_all(std::move(clients))));
      server_.reset();
      fixture_.stop();
      disk_.crash(random_, {.survival = static_cast<io::Survival>(random_.below(3))});
      target_->dead = false;
      target_->refuses = 0;
      start();
      ASSERT_TRUE(server_->drains());
      for (ChangedKey& key : keys_) check(key);
    }
  }

 private:
  void start() {
    CHECK(fixture_.start().ok());
    server_.emplace(fixture_.store(), clock_, targets_);
    server_->deliver(std::bind_front(&store::local::ReplicaSet::group_of, &fixture_.store()));
  }

  void check(ChangedKey& key) {
    const auto now = fixture_.run(server_->objects.describe({"box", key.name, {}}));
    const bool happened =
        now.ok() ? now->attributes.content_type == key.doubted : key.doubted.starts_with('-');
    if (happened) key.made.push_back(key.doubted);
    key.doubted.clear();
    ASSERT_EQ(now.ok(), key.exists());
    std::vector<std::string> heard;
    std::set<uint64_t> sequencers;
    for (const Event& event : target_->events()) {
      if (event.object.key != key.name || !sequencers.insert(event.sequencer).second) continue;
      EXPECT_EQ(event.sequencer, *sequencers.rbegin());
      heard.push_back(event.cause.request_id);
    }
    EXPECT_EQ(heard, key.made) << key.name;
  }

  io::MemoryFileSystem disk_;
  io::SystemClock clock_;
  SeededRandom random_;
  tests::ReplicaFixture fixture_;
  std::shared_ptr<testing::KeepingTarget> target_ = std::make_shared<testing::KeepingTarget>();
  testing::KeepingTargets targets_{{"one", target_}};
  std::optional<testing::EventServer> server_;
  std::vector<ChangedKey> keys_{{"a"}, {"b"}, {"c"}, {"d"}, {"e"}, {"f"}};
};

TEST(EventsCrash, a_power_cut_never_parts_a_change_from_its_event) {
  log::start(log::Level::kOff, log::Format::kHuman);
  tests::for_seeds(5, [](uint64_t seed) { EventsCrash(seed).run(4, false); });
  log::start(log::Level::kWarning, log::Format::kHuman);
}

TEST(EventsCrash, a_power_cut_while_events_are_parked_loses_none_and_keeps_their_order) {
  log::start(log::Level::kOff, log::Format::kHuman);
  tests::for_seeds(3, [](uint64_t seed) { EventsCrash(seed).run(4, true); });
  log::start(log::Level::kWarning, log::Format::kHuman);
}

TEST(EventsCrash, on_a_full_disk_deletes_have_their_events_and_the_backlog_drains) {
  io::ManualClock clock;
  io::MemoryFileSystem disk({.capacity_bytes = 512 * kMiB});
  tests::ReplicaFixture fixture({&disk}, 1);
  fixture.ledger = std::make_shared<io::SpaceLedger>(&clock);
  ASSERT_TRUE(fixture.start().ok());
  const auto target = std::make_shared<testing::KeepingTarget>();
  const testing::KeepingTargets targets{{"one", target}};
  testing::EventServer server(fixture.store(), clock, targets);
  ASSERT_TRUE(fixture.run(server.objects.create_bucket({.name = "box"})).ok());
  ASSERT_TRUE(fixture.run(server.subscribe({testing::puts_and_deletes("one")})).ok());
  ASSERT_TRUE(fixture.run(server.put("k", "before")).ok());
  ASSERT_TRUE(tests::gets_reserves(fixture));
  const auto others = disk.open("/others", {.write = true, .create = true}).value();
  ASSERT_TRUE(others->allocate(0, disk.space("/").value().available_bytes).ok());
  clock.advance(io::kSpaceAge * 2);
  EXPECT_FALSE(fixture.run(server.put("k", "refused")).ok());
  EXPECT_TRUE(fixture.run(server.remove("k", "deleted")).ok());
  EXPECT_TRUE(fixture.run(server.remove("k", "frees nothing", true)).ok());
  target->refuses = 'k';
  server.deliver();
  ASSERT_TRUE(server.comes_to([](const DispatcherState& now) { return now.failures >= 2; }));
  EXPECT_EQ(server.dispatcher->state().parked, 0U) << "the reserve is for deletes";
  target->refuses = 0;
  ASSERT_TRUE(server.drains());
  ASSERT_EQ(target->events().size(), 2U);
  EXPECT_EQ(target->events().back().cause.request_id, "deleted");
}

}  // namespace
}  // namespace strata::events
