#include "objstore/services/lifecycle/lifecycle_worker.h"

#include <gtest/gtest.h>

#include "common/runtime/async/when_all.h"
#include "objstore/object/records/soft_delete.h"
#include "objstore/object/records/versioning.h"
#include "objstore/services/lifecycle/all_versions.h"
#include "tests/support/object_fixture.h"

namespace strata::lifecycle {
namespace {

using object::BucketSetting;
using std::chrono::hours;

class LifecycleWorkerTest : public testing::ObjectFixture {
 protected:
  void configure(std::string_view rules) {
    const auto parsed = bucket_config::parse_lifecycle(
        "<LifecycleConfiguration>" + std::string(rules) + "</LifecycleConfiguration>", 1);
    ASSERT_TRUE(parsed.ok()) << parsed.error().to_string();
    ASSERT_TRUE(run(objects.set_bucket_setting("bucket", BucketSetting::kLifecycle,
                                               bucket_config::render_lifecycle(*parsed)))
                    .ok());
  }
  void keep_versions() {
    ASSERT_TRUE(run(objects.set_versioning("bucket", object::Versioning::kEnabled)).ok());
  }
  // A whole pass; false if it fails or does not end.
  bool pass() {
    for (int steps = 0; steps < 1000; ++steps) {
      const Result<worker::Step> step = worker_.step();
      if (!step.ok()) return false;
      if (!step->more) return true;
    }
    return false;
  }
  std::vector<std::string> versions() {
    object::ListVersionsRequest request;
    request.bucket = "bucket";
    const auto page = run(objects.list_versions(request)).value();
    std::vector<std::string> found;
    for (const object::ListedVersion& version : page.versions) {
      found.push_back(version.info.key + (version.info.delete_marker ? " marker" : "") +
                      (version.latest ? " latest" : ""));
    }
    return found;
  }
  static std::string rule(std::string_view inside, std::string_view filter = "<Filter/>") {
    return "<Rule><Status>Enabled</Status>" + std::string(filter) + std::string(inside) + "</Rule>";
  }

  LifecycleWorker worker_{
      objects, clock, bucket_config::kRealDay,
      [this](async::Task<Result<worker::Step>> task) { return run(std::move(task)); }};
};

using Names = std::vector<std::string>;

TEST_F(LifecycleWorkerTest, an_object_goes_when_its_days_are_over_and_not_before) {
  configure(
      rule("<Expiration><Days>2</Days></Expiration>", "<Filter><Prefix>logs/</Prefix></Filter>"));
  ASSERT_TRUE(put("logs/a", "x").ok());
  ASSERT_TRUE(put("other", "x").ok());
  clock.now += hours(24);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"logs/a latest", "other latest"}));
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"other latest"}));
  EXPECT_EQ(worker_.progress().findings, 1U);
}

TEST_F(LifecycleWorkerTest, where_versions_are_kept_expiring_hides_and_later_rules_clean_up) {
  keep_versions();
  configure(
      rule("<Expiration><Days>1</Days></Expiration><NoncurrentVersionExpiration>"
           "<NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"));
  ASSERT_TRUE(put("a", "x").ok());
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a marker latest", "a"}));
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a marker latest"}));
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), Names{}) << "the marker has nothing behind it any more";
}

TEST_F(LifecycleWorkerTest, the_newest_noncurrent_versions_can_be_kept) {
  keep_versions();
  configure(
      rule("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
           "<NewerNoncurrentVersions>2</NewerNoncurrentVersions>"
           "</NoncurrentVersionExpiration>"));
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(put("a", std::to_string(i)).ok());
  clock.now += hours(72);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a latest", "a", "a"}));
}

TEST_F(LifecycleWorkerTest, a_step_that_failed_is_repeated_and_spares_the_versions_to_be_kept) {
  keep_versions();
  configure(
      rule("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
           "<NewerNoncurrentVersions>2</NewerNoncurrentVersions>"
           "</NoncurrentVersionExpiration>"));
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(put("a", std::to_string(i)).ok());
  clock.now += hours(72);
  store.fail = [](testing::StoreCall call) -> std::optional<Error> {
    if (call != testing::StoreCall::kCommit) return std::nullopt;
    return Error(Code::kBusy, "the store does not respond");
  };
  EXPECT_FALSE(pass());
  store.fail = nullptr;
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a latest", "a", "a"}));
}

TEST_F(LifecycleWorkerTest, a_version_that_becomes_current_during_a_pass_does_not_expire) {
  // It is the last of a step's 500 entries, and is judged in the next step.
  keep_versions();
  configure(
      rule("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
           "</NoncurrentVersionExpiration>"));
  for (int i = 0; i < 498; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  for (const char* key : {"k", "z"}) ASSERT_TRUE(put(key, "old").ok());
  object::RemoveRequest undo;
  undo.bucket = "bucket";
  undo.key = "k";
  undo.version_id = put("k", "new").value().version_id;
  clock.now += hours(72);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(run(objects.remove(undo)).ok());
  ASSERT_TRUE(pass());
  const Result<std::string> left = read("k");
  ASSERT_TRUE(left.ok());
  EXPECT_EQ(*left, "old");
}

TEST_F(LifecycleWorkerTest, a_version_that_becomes_current_during_a_pass_is_not_archived) {
  // It is the last of a step's 500 entries, and is judged in the next step.
  keep_versions();
  configure(
      rule("<NoncurrentVersionTransition><NoncurrentDays>1</NoncurrentDays>"
           "<StorageClass>GLACIER</StorageClass></NoncurrentVersionTransition>"));
  for (int i = 0; i < 498; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  const std::string body(bucket_config::kTransitionBytesMin, 'x');
  const object::VersionName promoted{"bucket", "k", put("k", body).value().version_id};
  const object::VersionName noncurrent{"bucket", "z", put("z", body).value().version_id};
  ASSERT_TRUE(put("z", "new").ok());
  object::RemoveRequest undo;
  undo.bucket = "bucket";
  undo.key = "k";
  undo.version_id = put("k", "new").value().version_id;
  clock.now += hours(72);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(run(objects.remove(undo)).ok());
  ASSERT_TRUE(pass());
  EXPECT_EQ(run(objects.describe(promoted)).value().attributes.storage_class, "");
  EXPECT_EQ(run(objects.describe(noncurrent)).value().attributes.storage_class, "GLACIER");
}

constexpr std::string_view kAllVersions =
    "<Expiration><Days>1</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions>"
    "</Expiration>";

TEST_F(LifecycleWorkerTest, all_versions_of_a_key_go_and_none_of_a_longer_key) {
  keep_versions();
  configure(rule("<Expiration><Days>1</Days></Expiration>") + rule(kAllVersions));
  for (int i = 0; i < 600; ++i) ASSERT_TRUE(put("a", "x").ok());
  ASSERT_TRUE(put("a/b", "old").ok());
  clock.now += hours(48);
  ASSERT_TRUE(put("a/b", "new").ok());
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a/b latest", "a/b"}));
}

TEST_F(LifecycleWorkerTest, a_disk_that_fails_while_all_versions_go_uncovers_no_old_one) {
  keep_versions();
  configure(rule(kAllVersions));
  for (int good = 0; good < 3; ++good) {
    for (const char* body : {"oldest", "old", "current"}) ASSERT_TRUE(put("a", body).ok());
    clock.now += hours(48);
    store.fail = [left = good](testing::StoreCall call) mutable -> std::optional<Error> {
      if (call != testing::StoreCall::kCommit || left-- > 0) return std::nullopt;
      return Error(Code::kIo, "the disk fails");
    };
    EXPECT_FALSE(pass());
    store.fail = nullptr;
    EXPECT_EQ(read("a").value(), "current");
    ASSERT_TRUE(pass() && pass());
    EXPECT_EQ(versions(), Names{});
  }
}

TEST_F(LifecycleWorkerTest, a_key_that_is_written_during_a_pass_keeps_all_its_versions) {
  // The key is the last of a step's 500 entries, and is judged in the next step.
  keep_versions();
  configure(rule(kAllVersions));
  for (int i = 0; i < 499; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  for (const char* key : {"k", "z"}) ASSERT_TRUE(put(key, "old").ok());
  clock.now += hours(48);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(put("k", "new").ok());
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"k latest", "k"}));
}

// After `turns` calls of the store, removes the marker or writes over it. Succeeds if the key then
// has an object.
async::Task<Status> revive_after(object::ObjectStore& objects, const object::ObjectInfo& marker,
                                 int turns, bool writes) {
  const object::VersionName name{"bucket", marker.key, std::nullopt};
  for (int turn = 0; turn < turns; ++turn) CO_TRY(co_await objects.describe(name));
  if (writes) {
    object::PutRequest request;
    request.bucket = name.bucket;
    request.key = name.key;
    async::MemorySource body(as_bytes(std::string_view("new")));
    CO_TRY(co_await objects.put(std::move(request), body));
    co_return Status();
  }
  object::RemoveRequest request;
  request.bucket = name.bucket;
  request.key = name.key;
  request.version_id = marker.version_id;
  CO_TRY(co_await objects.remove(std::move(request)));
  CO_TRY(co_await objects.describe(name));
  co_return Status();
}

TEST_F(LifecycleWorkerTest, an_object_that_is_undeleted_or_written_while_all_versions_go_stays) {
  keep_versions();
  store.give_way = true;
  for (const bool writes : {false, true}) {
    int revived = 0;
    for (int turns = 0; turns < 30; ++turns) {
      object::RemoveRequest hide;
      hide.bucket = "bucket";
      hide.key = std::to_string(turns) + (writes ? "written" : "undeleted");
      for (const char* body : {"old", "last"}) ASSERT_TRUE(put(hide.key, body).ok());
      ASSERT_TRUE(run(objects.remove(hide)).ok());
      const object::ObjectInfo marker =
          run(objects.describe({hide.bucket, hide.key, std::nullopt})).value();
      std::vector<async::Task<Status>> both;
      both.push_back(remove_all_versions(objects, hide.bucket, marker));
      both.push_back(revive_after(objects, marker, turns, writes));
      if (!run(async::when_all(std::move(both))).back().ok()) continue;
      ++revived;
      const Result<std::string> left = read(hide.key);
      ASSERT_TRUE(left.ok()) << hide.key;
      EXPECT_EQ(*left, writes ? "new" : "last");
    }
    EXPECT_GT(revived, 0);
    EXPECT_LT(revived, 30) << "the last turns come after the removal";
  }
}

TEST_F(LifecycleWorkerTest, a_held_version_and_those_above_it_outlast_a_rule_for_all_versions) {
  keep_versions();
  configure(rule(kAllVersions));
  object::UpdateRequest hold;
  hold.name = {"bucket", "a", put("a", "held").value().version_id};
  hold.edit = [](object::Attributes&, object::Extras& extras) -> Status {
    extras.event_hold.emplace().on = true;
    return {};
  };
  ASSERT_TRUE(run(objects.update(hold)).ok());
  for (const char* key : {"a", "b"}) ASSERT_TRUE(put(key, "current").ok());
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), (Names{"a latest", "a"}));
}

TEST_F(LifecycleWorkerTest, an_object_moves_to_the_class_of_its_age) {
  configure(rule("<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>"));
  ASSERT_TRUE(put("a", std::string(bucket_config::kTransitionBytesMin, 'x')).ok());
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  object::VersionName name{"bucket", "a", std::nullopt};
  EXPECT_EQ(run(objects.describe(std::move(name))).value().attributes.storage_class, "GLACIER");
}

TEST_F(LifecycleWorkerTest, an_object_that_is_replaced_during_a_pass_is_not_archived) {
  // The key is the last of a step's 500 entries, and is judged in the next step.
  configure(rule("<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>"));
  for (int i = 0; i < 499; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  const std::string body(bucket_config::kTransitionBytesMin, 'x');
  for (const char* key : {"k", "z"}) ASSERT_TRUE(put(key, body).ok());
  clock.now += hours(48);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(put("k", body).ok());
  ASSERT_TRUE(pass());
  const auto class_of = [this](const char* key) {
    return run(objects.describe({"bucket", key, std::nullopt})).value().attributes.storage_class;
  };
  EXPECT_EQ(class_of("k"), "");
  EXPECT_EQ(class_of("z"), "GLACIER");
}

TEST_F(LifecycleWorkerTest, an_object_that_loses_its_tag_during_a_pass_does_not_expire) {
  // The key is the last of a step's 500 entries, and is judged in the next step.
  configure(rule("<Expiration><Days>1</Days></Expiration>",
                 "<Filter><Tag><Key>expires</Key><Value>yes</Value></Tag></Filter>"));
  for (int i = 0; i < 499; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  for (const char* key : {"k", "z"}) {
    ASSERT_TRUE(put(key, "x").ok());
    ASSERT_TRUE(run(objects.set_tags({"bucket", key, std::nullopt}, {{"expires", "yes"}})).ok());
  }
  clock.now += hours(48);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(run(objects.set_tags({"bucket", "k", std::nullopt}, {})).ok());
  ASSERT_TRUE(pass());
  EXPECT_TRUE(read("k").ok());
  EXPECT_FALSE(read("z").ok());
}

TEST_F(LifecycleWorkerTest, an_upload_that_was_left_lying_is_aborted) {
  configure(
      rule("<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>"
           "</AbortIncompleteMultipartUpload>"));
  const object::UploadInfo upload = begin("a").value();
  ASSERT_TRUE(part(upload, 1, "x").ok());
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  object::ListUploadsRequest request;
  request.bucket = "bucket";
  EXPECT_TRUE(run(objects.list_uploads(request)).value().uploads.empty());
}

TEST_F(LifecycleWorkerTest, rules_that_are_removed_during_a_pass_delete_nothing_more) {
  configure(
      rule("<Expiration><Days>1</Days></Expiration><AbortIncompleteMultipartUpload>"
           "<DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>"));
  for (const int keys : {600, 0}) {
    for (int i = 0; i < keys; ++i) ASSERT_TRUE(put("k" + std::to_string(i), "x").ok());
    const object::UploadInfo upload = begin("upload").value();
    clock.now += hours(48);
    ASSERT_TRUE(worker_.step().ok());
    const size_t left = versions().size();
    ASSERT_EQ(left == 0, keys == 0);
    const std::string rules =
        *run(objects.bucket("bucket")).value().settings->find(BucketSetting::kLifecycle);
    ASSERT_TRUE(run(objects.set_bucket_setting("bucket", BucketSetting::kLifecycle, {})).ok());
    ASSERT_TRUE(pass());
    EXPECT_EQ(versions().size(), left);
    EXPECT_TRUE(part(upload, 1, "x").ok());
    ASSERT_TRUE(run(objects.set_bucket_setting("bucket", BucketSetting::kLifecycle, rules)).ok());
  }
}

TEST_F(LifecycleWorkerTest, more_keys_than_one_step_are_all_looked_at) {
  configure(rule("<Expiration><Days>1</Days></Expiration>"));
  for (int i = 0; i < 1'200; ++i) ASSERT_TRUE(put("k" + std::to_string(i), "x").ok());
  clock.now += hours(48);
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions(), Names{});
}

TEST_F(LifecycleWorkerTest, soft_deleted_versions_go_when_their_time_is_over) {
  const auto keep_for = [this](std::chrono::seconds time) {
    object::BucketEdit edit = [time](const object::BucketInfo&, object::BucketSettings& settings) {
      return object::set_soft_delete(settings, time);
    };
    return run(objects.edit_bucket("bucket", std::move(edit))).ok();
  };
  const auto kept = [this] {
    object::ListSoftDeletedRequest request;
    request.bucket = "bucket";
    return run(objects.list_soft_deleted(std::move(request))).value().versions.size();
  };
  ASSERT_TRUE(keep_for(hours(2)));
  for (int i = 0; i < 600; ++i) ASSERT_TRUE(put("a", "x").ok());
  ASSERT_TRUE(keep_for(hours(0))) << "what is kept already stays";
  clock.now += hours(1);
  ASSERT_TRUE(pass());
  EXPECT_EQ(kept(), 599U);
  clock.now += hours(1);
  ASSERT_TRUE(pass());
  EXPECT_EQ(kept(), 0U);
  EXPECT_EQ(read("a").value(), "x");
}

TEST_F(LifecycleWorkerTest, a_null_version_written_during_a_pass_is_not_taken_for_the_old_one) {
  // The old null version is the last of a step's 500 entries, and is judged in the next step.
  for (int i = 0; i < 498; ++i) ASSERT_TRUE(put("a" + std::to_string(i), "x").ok());
  ASSERT_TRUE(put("k", "old").ok());
  keep_versions();
  ASSERT_TRUE(put("k", "newer").ok());
  ASSERT_TRUE(put("z", "x").ok());
  ASSERT_TRUE(run(objects.set_versioning("bucket", object::Versioning::kSuspended)).ok());
  configure(
      rule("<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
           "</NoncurrentVersionExpiration>"));
  clock.now += hours(72);
  ASSERT_TRUE(worker_.step().ok());
  ASSERT_TRUE(put("k", "newest").ok());
  ASSERT_TRUE(pass());
  EXPECT_EQ(versions().size(), 501U) << "both newer versions of k stay";
}

}  // namespace
}  // namespace strata::lifecycle
