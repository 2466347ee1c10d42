// Retention policies of buckets, and event-based holds.
#include "objstore/object/records/retention_policy.h"

#include "tests/support/object_fixture.h"

namespace strata::object {
namespace {

using std::chrono::hours;

class RetentionPolicies : public testing::ObjectFixture {
 protected:
  Status edit(const std::function<Status(BucketSettings&)>& change) {
    BucketEdit edit = [&change](const BucketInfo&, BucketSettings& settings) {
      return change(settings);
    };
    return run(objects.edit_bucket("bucket", std::move(edit)));
  }
  Status set_period(std::chrono::seconds period) {
    return edit([&](BucketSettings& settings) {
      return set_retention_period(settings, period, clock.now);
    });
  }
  Status remove(std::string key) { return run(objects.remove("bucket", std::move(key), {})); }
  void hold(std::string key, bool on) {
    UpdateRequest update;
    update.name = {"bucket", std::move(key), {}};
    update.edit = [on](Attributes&, Extras& extras) -> Status {
      extras.event_hold = EventHold{on, {}};
      return {};
    };
    ASSERT_TRUE(run(objects.update(std::move(update))).ok());
  }
};

TEST_F(RetentionPolicies, nothing_younger_is_removed_or_replaced) {
  ASSERT_TRUE(put("a", "1").ok());
  ASSERT_TRUE(set_period(hours(2)).ok());
  clock.now += hours(1);
  EXPECT_FAILS(remove("a"), Code::kPermissionDenied, reason::kLocked);
  EXPECT_FAILS(put("a", "2"), Code::kPermissionDenied, reason::kLocked);
  EXPECT_EQ(read("a").value(), "1");
  clock.now += hours(1);
  EXPECT_TRUE(put("a", "2").ok());
  EXPECT_FAILS(remove("a"), Code::kPermissionDenied, reason::kLocked);
  ASSERT_TRUE(set_period({}).ok());
  EXPECT_TRUE(remove("a").ok());
}

TEST_F(RetentionPolicies, a_locked_one_only_becomes_longer) {
  const auto lock = [this] { return edit(lock_retention_policy); };
  EXPECT_FAILS(lock(), Code::kInvalidArgument, "");
  ASSERT_TRUE(set_period(hours(2)).ok());
  ASSERT_TRUE(lock().ok());
  EXPECT_FAILS(set_period(hours(1)), Code::kPermissionDenied, reason::kLocked);
  EXPECT_FAILS(set_period({}), Code::kPermissionDenied, reason::kLocked);
  EXPECT_TRUE(set_period(hours(3)).ok());
  EXPECT_FAILS(set_period(hours(2)), Code::kPermissionDenied, reason::kLocked);
  EXPECT_FAILS(set_period(kRetentionPeriodMax + hours(1)), Code::kInvalidArgument, "");
}

TEST_F(RetentionPolicies, what_is_held_until_an_event_counts_from_its_end) {
  ASSERT_TRUE(set_period(hours(2)).ok());
  ASSERT_TRUE(edit([](BucketSettings& settings) { return set_holds_new(settings, true); }).ok());
  ASSERT_TRUE(put("a", "1").ok());
  clock.now += hours(5);
  EXPECT_FAILS(remove("a"), Code::kPermissionDenied, reason::kLocked);
  hold("a", false);
  clock.now += hours(1);
  EXPECT_FAILS(remove("a"), Code::kPermissionDenied, reason::kLocked);
  clock.now += hours(1);
  EXPECT_TRUE(remove("a").ok());
}

TEST_F(RetentionPolicies, one_that_cannot_be_understood_keeps_everything) {
  ASSERT_TRUE(put("a", "1").ok());
  const auto damage = [](BucketSettings& settings) -> Status {
    settings.set(BucketSetting::kRetentionPolicy, "5 5 what free");
    return {};
  };
  ASSERT_TRUE(edit(damage).ok());
  EXPECT_FAILS(remove("a"), Code::kCorrupt, "");
}

TEST_F(RetentionPolicies, delete_markers_alone_keep_a_bucket_only_from_those_who_know_them) {
  ASSERT_TRUE(run(objects.set_versioning("bucket", Versioning::kEnabled)).ok());
  const std::string version = put("a", "1").value().version_id;
  ASSERT_TRUE(remove("a").ok());
  ASSERT_TRUE(remove("a").ok());
  using Markers = ObjectStore::Markers;
  EXPECT_FAILS(run(objects.delete_bucket("bucket", Markers::kRemove)), Code::kConflict,
               reason::kBucketNotEmpty);
  RemoveRequest request;
  request.bucket = "bucket";
  request.key = "a";
  request.version_id = version;
  ASSERT_TRUE(run(objects.remove(std::move(request))).ok());
  EXPECT_FAILS(run(objects.delete_bucket("bucket")), Code::kConflict, reason::kBucketNotEmpty);
  EXPECT_TRUE(run(objects.delete_bucket("bucket", Markers::kRemove)).ok());
  EXPECT_EQ(store.rows(), 0u);
}

}  // namespace
}  // namespace strata::object
