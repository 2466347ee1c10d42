// Creates or takes over the snapshot bucket.
#include "strata/snapshot_backend/snapshot_bucket.h"

#include <fmt/format.h>

namespace strata::app {
namespace {

std::string reading_policy(const std::string& reader) {
  return fmt::format(
      R"({{"Version":"2012-10-17","Statement":[{{"Effect":"Allow","Principal":{{"AWS":"{0}"}},)"
      R"("Action":["s3:GetObject","s3:ListBucket","s3:GetBucketLocation"],)"
      R"("Resource":["arn:aws:s3:::{1}","arn:aws:s3:::{1}/*"]}}]}})",
      reader, kSnapshotBucket);
}

}  // namespace

async::Task<Status> ensure_snapshot_bucket(object::ObjectStore& objects, std::string region,
                                           std::string reader) {
  const std::string policy = reading_policy(reader);
  const Result<object::BucketInfo> found = co_await objects.bucket(kSnapshotBucket);
  if (!found.ok()) {
    if (found.error().code != Code::kNotFound) co_return found.error();
    object::CreateBucketRequest create;
    create.name = kSnapshotBucket;
    create.region = std::move(region);
    create.owner = kSystemAccount;
    create.settings.set(object::BucketSetting::kPolicy, policy);
    Status made = co_await objects.create_bucket(std::move(create));
    // Another server of the same store was quicker.
    if (!made.ok() && made.error().reason == object::reason::kBucketExists) co_return Status();
    co_return made;
  }
  if (found->owner != kSystemAccount) {
    CO_TRY(co_await objects.set_bucket_owner(kSnapshotBucket, kSystemAccount));
  }
  const std::string* const now = found->settings->find(object::BucketSetting::kPolicy);
  if (now != nullptr && *now == policy) co_return Status();
  Status opened =
      co_await objects.set_bucket_setting(kSnapshotBucket, object::BucketSetting::kPolicy, policy);
  co_return opened;
}

}  // namespace strata::app
