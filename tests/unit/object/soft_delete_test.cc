// Versions that were removed and are kept for a while.
#include "objstore/object/records/soft_delete.h"

#include "tests/support/object_fixture.h"

namespace strata::object {
namespace {

using std::chrono::hours;

class SoftDelete : public testing::ObjectFixture {
 protected:
  void keep(std::chrono::seconds time) {
    BucketEdit edit = [time](const BucketInfo&, BucketSettings& settings) {
      return set_soft_delete(settings, time);
    };
    ASSERT_TRUE(run(objects.edit_bucket("bucket", std::move(edit))).ok());
  }
  void remove(std::string key, std::optional<std::string> version = {}) {
    RemoveRequest request;
    request.bucket = "bucket";
    request.key = std::move(key);
    request.version_id = std::move(version);
    ASSERT_TRUE(run(objects.remove(std::move(request))).ok());
  }
  ListSoftDeletedPage list(ListSoftDeletedRequest request = {}) {
    request.bucket = "bucket";
    return run(objects.list_soft_deleted(std::move(request))).value();
  }
  // The keys of all pages, each with the bytes' number; common prefixes as they are.
  std::vector<std::string> listed(size_t at_once = kListKeysMax, std::string delimiter = {}) {
    std::vector<std::string> found;
    ListSoftDeletedRequest request;
    request.versions_max = at_once;
    request.delimiter = std::move(delimiter);
    for (;;) {
      const ListSoftDeletedPage page = list(request);
      for (const ObjectInfo& info : page.versions) {
        found.push_back(info.key + " " + std::to_string(info.size_bytes));
      }
      for (const std::string& prefix : page.common_prefixes) found.push_back(prefix);
      if (!page.truncated) return found;
      request.after_key = page.next_key;
      request.after_generation = page.next_generation;
    }
  }
  Result<ObjectInfo> restore(std::string key, uint64_t generation, Conditions conditions = {}) {
    RestoreRequest request;
    request.name = {"bucket", std::move(key), generation};
    request.conditions = std::move(conditions);
    return run(objects.restore(std::move(request)));
  }
};

using Listed = std::vector<std::string>;

TEST_F(SoftDelete, what_is_removed_or_replaced_stays_for_its_time_and_nothing_else_sees_it) {
  ASSERT_TRUE(put("before", "x").ok());
  remove("before");
  keep(hours(1));
  ASSERT_TRUE(put("a", "1").ok());
  ASSERT_TRUE(put("a", "22").ok());
  remove("a");
  EXPECT_EQ(listed(), (Listed{"a 2", "a 1"}));
  const ObjectInfo last = list().versions.front();
  ASSERT_TRUE(last.soft_deleted.has_value());
  EXPECT_EQ(last.soft_deleted->at, clock.now);
  EXPECT_EQ(last.soft_deleted->until, clock.now + hours(1));
  EXPECT_FAILS(read("a"), Code::kNotFound, reason::kNoSuchKey);
  ListVersionsRequest versions;
  versions.bucket = "bucket";
  EXPECT_TRUE(run(objects.list_versions(versions)).value().versions.empty());
}

TEST_F(SoftDelete, where_versions_are_kept_only_what_goes_for_good_is_soft_deleted) {
  ASSERT_TRUE(run(objects.set_versioning("bucket", Versioning::kEnabled)).ok());
  keep(hours(1));
  const std::string first = put("a", "1").value().version_id;
  ASSERT_TRUE(put("a", "22").ok());
  remove("a");
  EXPECT_EQ(listed(), Listed{});
  remove("a", first);
  EXPECT_EQ(listed(), (Listed{"a 1"}));
}

TEST_F(SoftDelete, pages_go_on_where_the_last_one_ended) {
  keep(hours(1));
  for (const char* key : {"a", "b/1", "b/2", "c"}) {
    for (int i = 1; i <= 3; ++i) ASSERT_TRUE(put(key, std::string(i, 'x')).ok());
    remove(key);
  }
  const Listed all = listed();
  EXPECT_EQ(all.size(), 12u);
  for (size_t at_once = 1; at_once < 8; ++at_once) EXPECT_EQ(listed(at_once), all);
  EXPECT_EQ(listed(2, "/"), (Listed{"a 3", "a 2", "a 1", "b/", "c 3", "c 2", "c 1"}));
  ListSoftDeletedRequest request;
  request.prefix = "b/";
  EXPECT_EQ(list(request).versions.size(), 6u);
}

TEST_F(SoftDelete, a_restored_version_is_the_current_one_again_with_its_bytes) {
  keep(hours(1));
  const uint64_t first = put("a", "first").value().generation;
  ASSERT_TRUE(put("a", "second").ok());
  Conditions nothing_there;
  nothing_there.if_generation = 0;
  EXPECT_FAILS(restore("a", first, nothing_there), Code::kPreconditionFailed, "");
  const ObjectInfo back = restore("a", first).value();
  EXPECT_GT(back.generation, first);
  EXPECT_FALSE(back.soft_deleted.has_value());
  EXPECT_EQ(read("a").value(), "first");
  EXPECT_EQ(listed(), (Listed{"a 6"})) << "what it replaced is kept like any other";
  EXPECT_FAILS(restore("a", first), Code::kNotFound, reason::kNoSuchKey);
}

TEST_F(SoftDelete, ending_one_frees_its_bytes) {
  keep(hours(1));
  const uint64_t generation = put("a", "bytes").value().generation;
  remove("a");
  EXPECT_EQ(store.all_blobs(), 1u);
  SoftDeletedName name{"bucket", "a", generation};
  EXPECT_EQ(run(objects.find_soft_deleted(name)).value().size_bytes, 5u);
  EXPECT_TRUE(run(objects.purge_soft_deleted(name)).ok());
  EXPECT_EQ(store.all_blobs(), 0u);
  EXPECT_FAILS(run(objects.purge_soft_deleted(name)), Code::kNotFound, reason::kNoSuchKey);
  EXPECT_FAILS(run(objects.find_soft_deleted(name)), Code::kNotFound, reason::kNoSuchKey);
}

TEST_F(SoftDelete, a_bucket_with_nothing_else_can_be_deleted_and_ends_them) {
  keep(hours(1));
  for (int i = 0; i < 150; ++i) ASSERT_TRUE(put("a", std::to_string(i)).ok());
  EXPECT_FAILS(run(objects.delete_bucket("bucket")), Code::kConflict, reason::kBucketNotEmpty);
  remove("a");
  EXPECT_TRUE(run(objects.delete_bucket("bucket")).ok());
  EXPECT_EQ(store.all_blobs(), 0u);
  EXPECT_EQ(store.rows(), 0u);
}

TEST_F(SoftDelete, a_held_version_is_not_removed_at_all) {
  ASSERT_TRUE(run(objects.set_versioning("bucket", Versioning::kEnabled)).ok());
  ASSERT_TRUE(run(objects.set_object_lock("bucket", {})).ok());
  keep(hours(1));
  const std::string version = put("a", "1").value().version_id;
  ASSERT_TRUE(run(objects.set_legal_hold({"bucket", "a", version}, true)).ok());
  RemoveRequest request;
  request.bucket = "bucket";
  request.key = "a";
  request.version_id = version;
  EXPECT_FAILS(run(objects.remove(request)), Code::kPermissionDenied, reason::kLocked);
  EXPECT_EQ(listed(), Listed{});
}

TEST_F(SoftDelete, the_time_has_bounds) {
  BucketSettings settings;
  EXPECT_EQ(set_soft_delete(settings, kSoftDeleteMax + hours(1)).error().code,
            Code::kInvalidArgument);
  EXPECT_TRUE(set_soft_delete(settings, {}).ok());
  EXPECT_EQ(settings.find(BucketSetting::kSoftDelete), nullptr);
  EXPECT_TRUE(set_soft_delete(settings, hours(2)).ok());
  EXPECT_EQ(soft_delete_of(settings), hours(2));
  settings.set(BucketSetting::kSoftDelete, "what");
  EXPECT_EQ(soft_delete_of(settings), kSoftDeleteMax) << "what is not understood keeps";
}

}  // namespace
}  // namespace strata::object
