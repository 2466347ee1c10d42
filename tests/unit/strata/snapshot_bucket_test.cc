// The bucket of snapshots is the program's own, and was once the root user's.
#include "strata/snapshot_backend/snapshot_bucket.h"

#include "common/auth/access/bucket_access.h"
#include "strata/control/public_bucket.h"
#include "tests/support/object_fixture.h"

namespace strata::app {
namespace {

constexpr const char* kAccount = "000000000001";

class SnapshotBucket : public strata::testing::ObjectFixture {
 protected:
  [[nodiscard]] object::BucketInfo bucket(const std::string& name) {
    return run(objects.bucket(name)).value();
  }
  [[nodiscard]] Status keep() {
    return run(ensure_snapshot_bucket(objects, "us-east-1", kAccount));
  }
};

TEST_F(SnapshotBucket, is_nobodys_from_the_first_start) {
  ASSERT_TRUE(keep().ok());
  EXPECT_EQ(bucket(kSnapshotBucket).owner, kSystemAccount);
  ASSERT_TRUE(keep().ok()) << "and at the next";
}

TEST_F(SnapshotBucket, of_an_older_data_folder_is_taken_over_with_what_is_in_it) {
  // As every version before made it, for the root user.
  object::CreateBucketRequest old;
  old.name = kSnapshotBucket;
  old.region = "us-east-1";
  ASSERT_TRUE(run(objects.create_bucket(old)).ok());
  object::PutRequest put;
  put.bucket = kSnapshotBucket;
  put.key = "manifests/monday";
  async::MemorySource body(as_bytes("kept"));
  ASSERT_TRUE(run(objects.put(std::move(put), body)).ok());
  ASSERT_TRUE(run(objects.set_versioning(kSnapshotBucket, object::Versioning::kEnabled)).ok());

  ASSERT_TRUE(keep().ok());
  const object::BucketInfo now = bucket(kSnapshotBucket);
  EXPECT_EQ(now.owner, kSystemAccount);
  EXPECT_NE(now.settings->find(object::BucketSetting::kVersioning), nullptr) << "settings stay";
  const object::VersionName name{kSnapshotBucket, "manifests/monday", {}};
  EXPECT_EQ(run(objects.describe(name))->size_bytes, 4U);
}

TEST_F(SnapshotBucket, is_not_opened_to_the_public) {
  ASSERT_TRUE(keep().ok());
  const Status opened = run(set_public_access(objects, kSnapshotBucket, PublicAccess::kRead));
  EXPECT_EQ(opened.error().code, Code::kPermissionDenied);
}

TEST_F(SnapshotBucket, beside_it_a_bucket_is_opened_and_closed_unless_it_has_a_policy_of_its_own) {
  object::CreateBucketRequest create;
  create.name = "photos";
  create.region = "us-east-1";
  ASSERT_TRUE(run(objects.create_bucket(create)).ok());
  for (const PublicAccess access : {PublicAccess::kRead, PublicAccess::kWrite}) {
    ASSERT_TRUE(run(set_public_access(objects, "photos", access)).ok());
    const object::BucketInfo open = bucket("photos");
    access::BucketDocuments documents;
    documents.policy = open.settings->find(object::BucketSetting::kPolicy);
    documents.public_access_block = open.settings->find(object::BucketSetting::kPublicAccessBlock);
    const auto parsed = access::BucketAccess::parse("photos", documents);
    ASSERT_TRUE(parsed.ok()) << parsed.error().message;
    EXPECT_TRUE(parsed->policy_is_public);
    EXPECT_FALSE(parsed->block.restrict_public_buckets);
  }
  ASSERT_TRUE(run(set_public_access(objects, "photos", PublicAccess::kNone)).ok());
  EXPECT_EQ(*bucket("photos").settings, object::BucketSettings());
  ASSERT_TRUE(run(objects.set_bucket_setting("photos", object::BucketSetting::kPolicy, "{}")).ok());
  EXPECT_EQ(run(set_public_access(objects, "photos", PublicAccess::kRead)).error().code,
            Code::kConflict);
}

}  // namespace
}  // namespace strata::app
