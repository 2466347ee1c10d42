// From the commit to the target: order, dead targets, the bound, late commits, several servers.
#include <gtest/gtest.h>

#include <future>
#include <nlohmann/json.hpp>

#include "common/gateway/faults/faults.h"
#include "objstore/object/records/event_record.h"
#include "objstore/object/records/inspect.h"
#include "objstore/object/wipe.h"
#include "objstore/services/migration/row_copy.h"
#include "tests/support/event_fixture.h"
#include "tests/support/object_fixture.h"

namespace strata::events {
namespace {

using testing::EventServer;
using testing::KeepingTarget;
using testing::puts_and_deletes;
using testing::StoreCall;
using Texts = std::vector<std::string>;

template <typename T>
T finish(async::Task<T> task) {
  thread_local const auto loop = async::EventLoop::create().value();
  return async::run_until_complete(*loop, std::move(task)).value();
}

Texts requests_of(const std::vector<Event>& events) {
  Texts ids;
  ids.reserve(events.size());
  for (const Event& event : events) ids.push_back(event.cause.request_id);
  return ids;
}

class Delivery : public ::testing::Test {
 protected:
  Delivery() {
    CHECK(finish(server.objects.create_bucket({.name = "box"})).ok());
    CHECK(finish(server.subscribe({puts_and_deletes("one")})).ok());
  }
  void put(const std::string& key, const std::string& text) {
    ASSERT_TRUE(finish(server.put(key, text)).ok());
  }
  Result<faults::FaultRule> parse_fault(const nlohmann::json& rule) {
    return faults.parse(codec::read_json<faults::RuleSpec>(rule).value());
  }
  void add_fault(const nlohmann::json& rule) {
    ASSERT_TRUE(faults.add({{parse_fault(rule).value(), {}}}).ok());
  }
  std::vector<store::Row> waiting_rows() { return finish(store.scan({"e", "h"})).value(); }
  // Of all kinds, as "KIND REQUEST-OF-THE-VERSION".
  Texts kinds_so_far() {
    EXPECT_TRUE(server.drains());
    Texts all;
    for (const Event& event : one->events()) {
      all.push_back(std::string(event_kind_name(event.kind)) + " " +
                    event.object.attributes.content_type);
    }
    return all;
  }
  void subscribe_to_all() {
    Subscription all = puts_and_deletes("one");
    all.kinds.bits = UINT32_MAX;
    ASSERT_TRUE(finish(server.subscribe({all})).ok());
  }

  testing::MemoryStore store;
  testing::StillClock clock;
  faults::Faults faults{{}};
  std::shared_ptr<KeepingTarget> one = std::make_shared<KeepingTarget>();
  std::shared_ptr<KeepingTarget> two = std::make_shared<KeepingTarget>();
  testing::KeepingTargets targets{{"one", one}, {"two", two}};
  EventServer server{store, clock, targets};
};

TEST_F(Delivery, every_change_tells_what_it_did) {
  subscribe_to_all();
  server.deliver();
  object::ObjectStore& objects = server.objects;
  put("k", "a");
  put("k", "b");
  ASSERT_TRUE(finish(objects.set_tags({"box", "k", {}}, {{"x", "y"}})).ok());
  ASSERT_TRUE(finish(objects.set_tags({"box", "k", {}}, {})).ok());
  ASSERT_TRUE(finish(server.remove("k", "c")).ok());
  ASSERT_TRUE(finish(server.remove("k", "of nothing")).ok());
  ASSERT_TRUE(finish(objects.set_versioning("box", object::Versioning::kEnabled)).ok());
  put("k", "d");
  put("k", "e");
  object::RemoveRequest expiry;
  expiry.bucket = "box";
  expiry.key = "k";
  expiry.cause = object::lifecycle_cause();
  expiry.version_id = finish(objects.remove(expiry)).value().version_id;
  ASSERT_TRUE(finish(objects.remove(expiry)).ok());
  EXPECT_EQ(kinds_so_far(),
            (Texts{"put a", "overwritten a", "put b", "tags-put b", "tags-delete b", "delete b",
                   "put d", "archived d", "put e", "archived e", "expire-marker ", "expire "}));
  const std::vector<Event> all = one->events();
  EXPECT_EQ(all[1].other_generation, all[2].object.generation);
  EXPECT_EQ(all[2].other_generation, all[0].object.generation);
  EXPECT_EQ(all[2].object.size_bytes, 1U);
  for (size_t i = 1; i < all.size(); ++i) EXPECT_LT(all[i - 1].sequencer, all[i].sequencer);
  EXPECT_TRUE(waiting_rows().empty());
}

TEST_F(Delivery, deleting_a_missing_key_succeeds_only_once_its_event_is_stored) {
  ASSERT_TRUE(finish(server.subscribe({puts_and_deletes("one", "k")})).ok());
  store.fail = [](StoreCall call) {
    return call == StoreCall::kCommit ? std::optional(Error(Code::kIo, "no")) : std::nullopt;
  };
  EXPECT_FALSE(finish(server.remove("k", "failed", true)).ok());
  EXPECT_TRUE(finish(server.remove("unwanted", "needs no commit", true)).ok());
  store.fail = {};
  ASSERT_TRUE(finish(server.remove("k", "stored", true)).ok());
  server.deliver();
  EXPECT_EQ(requests_of(one->events(1)), Texts{"stored"});
}

TEST_F(Delivery, a_change_that_fails_has_no_event) {
  store.fail = [](StoreCall call) {
    return call == StoreCall::kCommit ? std::optional(Error(Code::kIo, "no")) : std::nullopt;
  };
  EXPECT_FALSE(finish(server.put("k", "lost")).ok());
  store.fail = nullptr;
  server.deliver();
  put("k", "kept");
  EXPECT_EQ(kinds_so_far(), Texts{"put kept"});
}

TEST_F(Delivery, a_dead_target_holds_up_no_other_and_loses_nothing) {
  ASSERT_TRUE(finish(server.subscribe({puts_and_deletes("one"), puts_and_deletes("two")})).ok());
  one->dead = true;
  server.deliver();
  Texts all;
  for (int i = 0; i < 100; ++i) put("k", all.emplace_back(std::to_string(i)));
  EXPECT_EQ(requests_of(two->events(100)), all);
  ASSERT_TRUE(server.comes_to([](const auto& now) { return now.waiting == 100 && now.failures; }));
  // What waits does not depend on its subscription, or its bucket.
  ASSERT_TRUE(finish(server.subscribe({})).ok());
  ASSERT_TRUE(finish(server.remove("k", "unheard")).ok());
  ASSERT_TRUE(finish(server.objects.delete_bucket("box")).ok());
  one->dead = false;
  server.dispatcher->retry();
  EXPECT_EQ(requests_of(one->events(100)), all);
}

TEST_F(Delivery, at_the_bound_only_deletes_pass_until_the_backlog_is_dropped) {
  ASSERT_TRUE(finish(server.subscribe({puts_and_deletes("one", "k")})).ok());
  one->dead = true;
  for (const char* key : {"k1", "k2", "k3"}) put(key, "x");
  EventServer next(store, clock, targets);  // which has to count them
  next.objects.outbox().set_limit(3);
  next.deliver();
  const Status refused = finish(next.put("k4", "x"));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, Code::kBusy);
  EXPECT_FALSE(finish(next.objects.describe({"box", "k4", {}})).ok());
  EXPECT_TRUE(finish(next.put("other", "x")).ok());
  EXPECT_TRUE(finish(next.remove("k1", "x")).ok());
  EXPECT_EQ(next.dispatcher->state().refused, 1U);
  EXPECT_EQ(next.dispatcher->drop("test:one").value(), 4U);
  one->dead = false;
  EXPECT_TRUE(finish(next.put("k4", "after")).ok());
  EXPECT_EQ(requests_of(one->events(1)), Texts{"after"});
}

TEST_F(Delivery, a_commit_that_ends_after_later_ones_is_not_passed_over) {
  std::promise<void> reached;
  std::promise<void> may_end;
  static thread_local bool is_slow = false;
  store.fail = [&](StoreCall call) -> std::optional<Error> {
    if (!is_slow || call != StoreCall::kCommit) return std::nullopt;
    reached.set_value();
    may_end.get_future().wait();
    return std::nullopt;
  };
  server.deliver();
  std::thread slow([&] {
    is_slow = true;
    put("slow", "early");
  });
  reached.get_future().wait();
  put("quick", "late");
  server.dispatcher->retry();  // the lane has had its turn when this returns
  may_end.set_value();
  slow.join();
  EXPECT_EQ(requests_of(one->events(2)), (Texts{"early", "late"}));
}

TEST_F(Delivery, a_backlog_is_read_once_and_what_was_removed_is_not_walked_over) {
  constexpr size_t kEvents = 3000;
  for (size_t i = 0; i < kEvents; ++i) put(std::to_string(i), "x");
  server.deliver([](const std::string&) { return std::string(); });
  ASSERT_TRUE(server.drains());
  put("more", "x");
  EXPECT_EQ(one->events(kEvents + 1).size(), kEvents + 1);
  EXPECT_LT(store.rows_scanned(), 2 * kEvents + 10);  // counted, and delivered
  EXPECT_EQ(store.deleted_passed(), 0U);
}

TEST_F(Delivery, fault_rules_repeat_reorder_and_delay) {
  add_fault({{"effect", "duplicate"}, {"key", "twice"}});
  add_fault({{"effect", "reorder"}, {"key", "k"}, {"times", 1}, {"delay", "50s"}});
  add_fault({{"effect", "delay"}, {"api", "events"}, {"key", "slow"}, {"delay", "50ms"}});
  for (const char* text : {"1", "2"}) put("k", text);
  for (const char* text : {"slow", "twice"}) put(text, text);
  server.deliver({}, &faults);
  EXPECT_EQ(requests_of(one->events(5)), (Texts{"2", "1", "twice", "twice", "slow"}));
  EXPECT_TRUE(server.drains());
  EXPECT_FALSE(parse_fault({{"effect", "duplicate"}, {"api", "s3"}}).ok());
  EXPECT_FALSE(parse_fault({{"effect", "cut"}, {"api", "events"}}).ok());
}

TEST_F(Delivery, a_slow_listener_learns_how_many_it_missed) {
  const auto listener = server.hub.feed.listen("box", puts_and_deletes("any", "k")).value();
  constexpr size_t kChanges = 1500;
  put("other", "x");
  for (size_t i = 0; i < kChanges; ++i) put("k", std::to_string(i));
  const FeedBatch heard = finish(listener->next(Deadline::never())).value();
  EXPECT_EQ(heard.events.front().cause.request_id, "0");
  EXPECT_GT(heard.missed, 0U);
  EXPECT_EQ(heard.events.size() + heard.missed, kChanges);
  server.hub.feed.close();
  EXPECT_FALSE(finish(listener->next(Deadline::never())).ok());
}

TEST_F(Delivery, only_events_from_before_a_target_was_found_missing_are_orphans) {
  put("k", "unchecked, as of older releases");
  Subscription checked = puts_and_deletes("one");
  checked.extras[kExtraChecked] = "";
  ASSERT_TRUE(finish(server.subscribe({checked})).ok());
  put("k", "orphan");
  server.dispatcher = Dispatcher::open(server.hub, {}, nullptr).value();
  KeepingTarget& target = *targets.at("one");
  const auto drop = [&](Orphans which) {
    return finish(server.dispatcher->drop_orphans("test:one", which)).ok();
  };
  EXPECT_TRUE(drop(Orphans::kAll));
  target.missing = [] { return Error(Code::kIo, "unknown"); };
  EXPECT_FALSE(drop(Orphans::kAll));
  target.missing = [] { return true; };
  store.fail = [](StoreCall call) {
    return call == StoreCall::kCommit ? std::optional(Error(Code::kIo, "cut")) : std::nullopt;
  };
  EXPECT_FALSE(drop(Orphans::kAll));
  store.fail = nullptr;
  EXPECT_EQ(waiting_rows().size(), 2U);
  target.missing = [this] {
    std::thread([this] { put("k", "for the new target"); }).join();
    return true;
  };
  EXPECT_TRUE(drop(Orphans::kOfCheckedRules));
  server.dispatcher->begin();
  ASSERT_TRUE(server.drains());
  EXPECT_EQ(requests_of(target.events()),
            (Texts{"unchecked, as of older releases", "for the new target"}));
  EXPECT_EQ(server.dispatcher->state().dropped, 1U);
}

TEST_F(Delivery, rows_are_known_to_inspection_moves_and_resets) {
  put("k", "x");
  const store::Row row = waiting_rows().at(0);
  EXPECT_EQ(object::describe_row(row.key, row.value).what, "event");
  EXPECT_EQ(migration::placement_of_row(row.key), object::rows::placement("box", "k"));
  for (size_t bytes = 0; bytes < row.value.size(); ++bytes) {
    EXPECT_FALSE(object::decode_event(row.key, row.value.substr(0, bytes)).ok());
  }
  const object::WipeRequest all{[](const auto&) { return false; },
                                [](const auto& is) { return is; }};
  ASSERT_TRUE(finish(server.objects.wipe(all)).ok());
  EXPECT_EQ(store.rows(), 0U);
}

TEST_F(Delivery, servers_whose_clocks_differ_keep_the_order_of_a_key) {
  testing::MemoryStore second(&store);
  testing::StillClock behind;
  behind.now -= std::chrono::hours(1);
  EventServer other(second, behind, targets);
  EventServer first(store, clock, targets);
  other.deliver();
  Texts all;
  // The first server delivers nothing, as if it had died: the other finds its events by their key.
  for (int i = 0; i < 20; ++i) {
    ASSERT_TRUE(finish(first.put("k", all.emplace_back("put" + std::to_string(i)))).ok());
    ASSERT_TRUE(finish(other.remove("k", all.emplace_back("delete" + std::to_string(i)))).ok());
  }
  EXPECT_EQ(requests_of(one->events(all.size())), all);
  // And without another change of the key by counting.
  ASSERT_TRUE(finish(first.put("left", all.emplace_back("left"))).ok());
  EXPECT_EQ(requests_of(one->events(all.size())), all);
  ASSERT_TRUE(other.drains());
  EXPECT_TRUE(waiting_rows().empty());
}

TEST_F(Delivery, an_event_follows_those_of_its_key_that_a_peer_has_parked) {
  testing::MemoryStore second(&store);
  EventServer other(second, clock, targets);
  other.dispatcher = Dispatcher::open(other.hub, {}, nullptr).value();
  one->refuses = 'k';
  put("k", "first");
  server.deliver();
  ASSERT_TRUE(server.parks(1));
  server.dispatcher->stop();
  one->refuses = 0;
  ASSERT_TRUE(finish(other.put("k", "second")).ok());
  other.dispatcher->begin();
  EXPECT_EQ(requests_of(one->events(2)), (Texts{"first", "second"}));
}

TEST_F(Delivery, a_failed_commit_while_parking_loses_nothing) {
  one->refuses = 'k';
  for (const char* text : {"1", "2"}) put("k", text);
  store.fail = [left = std::make_shared<std::atomic<int>>(2)](StoreCall call) {
    const bool fails = call == StoreCall::kCommit && (*left)-- > 0;
    return fails ? std::optional(Error(Code::kIo, "no")) : std::nullopt;
  };
  server.deliver();
  ASSERT_TRUE(server.parks(2));
  one->refuses = 0;
  EXPECT_EQ(kinds_so_far(), (Texts{"put 1", "put 2"}));
}

TEST_F(Delivery, parking_leaves_the_reserve_of_a_full_disk_to_deletes) {
  one->refuses = 'k';
  for (const char* text : {"1", "2"}) put("k", text);
  store.fail = [](StoreCall call) {
    const bool fails = call == StoreCall::kCreateBlob;
    return fails ? std::optional(Error(Code::kNoSpace, "full")) : std::nullopt;
  };
  server.deliver();
  ASSERT_TRUE(server.comes_to([](const DispatcherState& now) { return now.failures >= 2; }));
  EXPECT_EQ(server.dispatcher->state().parked, 0U);
  one->refuses = 0;
  EXPECT_EQ(kinds_so_far(), (Texts{"put 1", "put 2"}));
}

TEST_F(Delivery, a_refused_post_is_not_parked_on_a_full_disk) {
  one->refuses = 'k';
  server.deliver();
  Notice post;
  post.event.kind = EventKind::kTest;
  post.event.bucket = "topic";
  post.event.object.key = "k";
  post.subscription = puts_and_deletes("one");
  const Error refusal(Code::kIo, "refused");
  store.fail = [](StoreCall call) {
    const bool fails = call == StoreCall::kCreateBlob;
    return fails ? std::optional(Error(Code::kNoSpace, "full")) : std::nullopt;
  };
  EXPECT_FALSE(finish(server.dispatcher->park(post, refusal)).ok());
  EXPECT_TRUE(waiting_rows().empty());
}

TEST_F(Delivery, an_unreadable_event_is_parked_as_it_is_and_holds_back_only_its_key) {
  using namespace std::string_literals;
  store::Mutation damage;
  damage.placement = object::rows::placement("box", "k");
  damage.puts.push_back({object::rows::event("test:one", 1, "box", "k"), "\1"});
  ASSERT_TRUE(finish(store.commit(std::move(damage))).ok());
  put("k", "behind");
  put("other", "beside");
  server.deliver();
  ASSERT_TRUE(server.parks(2));
  const ParkedEvent first = server.dispatcher->parked({}).value().events.at(0);
  const store::Row row = waiting_rows().at(0);
  EXPECT_EQ(row.key, "gtest:one\0box\0k\0\0\0\0\0\0\0\0\1"s);
  EXPECT_EQ(row.value, "\1"s + static_cast<char>(first.reason.size()) + first.reason + "\1\1");
  EXPECT_EQ(migration::placement_of_row(row.key), object::rows::placement("box", "k"));
  EXPECT_EQ(server.dispatcher->drop_parked({.id = first.id}).value().dropped, 1U);
  EXPECT_EQ(kinds_so_far(), (Texts{"put beside", "put behind"}));
}

TEST(RetrySchedule, keys_that_fail_quickly_are_tried_at_the_rate_of_refused_ones) {
  const object::Outbox::ParkedBuckets buckets{{"a", {1'000'000}}};
  RetrySchedule schedule("test:one");
  int attempts = 0;
  for (SteadyTime now; now < SteadyTime(std::chrono::seconds(100));) {
    if (const auto page = schedule.take_due(buckets, now)) {
      ASSERT_LT(++attempts, 400);
      schedule.record(*page, {.next = page->from + "x", .refused = true, .failed = true}, now);
    } else {
      now = schedule.next_due().when();
    }
  }
  EXPECT_GT(attempts, 200);
}

TEST(RetrySchedule, a_large_backlog_is_tried_at_a_low_rate) {
  const object::Outbox::ParkedBuckets buckets{{"a", {1'000'000}}, {"b", {1'000'000}}};
  for (const bool down : {false, true}) {
    RetrySchedule schedule("test:one");
    std::map<std::string, int> attempts;
    for (SteadyTime now; now < SteadyTime(std::chrono::seconds(100));) {
      if (const auto page = schedule.take_due(buckets, now)) {
        ASSERT_EQ(page->rows, 1U);
        ASSERT_LT(++attempts[page->bucket], down ? 12 : 200);
        schedule.record(*page, {.next = page->from + "x", .failed = down}, now);
      } else {
        now = schedule.next_due().when();
      }
    }
    EXPECT_GT(std::min(attempts["a"], attempts["b"]), down ? 5 : 100);
  }
}

}  // namespace
}  // namespace strata::events
