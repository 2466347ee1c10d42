// Generates and recognizes the bucket policies for public access.
#include "strata/control/public_bucket.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/auth/access/bucket_access.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

using object::BucketSetting;

constexpr std::array kPublicLevels = {PublicAccess::kRead, PublicAccess::kWrite,
                                      PublicAccess::kUpload};

std::string public_policy(const std::string& bucket, PublicAccess access) {
  constexpr std::string_view kReading = R"(,"s3:ListBucket","s3:GetObject")";
  constexpr std::string_view kWriting =
      R"(,"s3:PutObject","s3:DeleteObject","s3:AbortMultipartUpload",)"
      R"("s3:ListMultipartUploadParts","s3:ListBucketMultipartUploads")";
  return fmt::format(
      R"({{"Version":"2012-10-17","Statement":[{{"Sid":"Public","Effect":"Allow","Principal":"*",)"
      R"("Action":["s3:GetBucketLocation"{}{}],"Resource":["arn:aws:s3:::{}","arn:aws:s3:::{}/*"]}}]}})",
      access == PublicAccess::kUpload ? std::string_view() : kReading,
      access == PublicAccess::kRead ? std::string_view() : kWriting, bucket, bucket);
}

// Null, or one that this file wrote.
bool is_ours(const std::string* policy, const std::string& bucket) {
  return policy == nullptr || std::ranges::any_of(kPublicLevels, [&](PublicAccess access) {
           return *policy == public_policy(bucket, access);
         });
}

}  // namespace

void open_to_public(object::BucketSettings& settings, const std::string& bucket,
                    PublicAccess access) {
  if (access == PublicAccess::kNone) return;
  settings.set(BucketSetting::kPublicAccessBlock, std::string(access::kDeleted));
  settings.set(BucketSetting::kPolicy, public_policy(bucket, access));
}

async::Task<Status> set_public_access(object::ObjectStore& objects, std::string bucket,
                                      PublicAccess access) {
  object::BucketCheck check = [&bucket](const object::BucketInfo& info) -> Status {
    if (info.owner == kSystemAccount) {
      return Error(Code::kPermissionDenied, "snapshots are kept in this bucket: it stays closed");
    }
    if (is_ours(info.settings->find(BucketSetting::kPolicy), bucket)) return {};
    return Error(Code::kConflict,
                 fmt::format("the bucket {} has a policy of its own: delete it first, or add to it",
                             bucket));
  };
  std::optional<std::string> policy;
  std::optional<std::string> block;
  if (access != PublicAccess::kNone) {
    policy = public_policy(bucket, access);
    block = std::string(access::kDeleted);
  }
  // The policy first: a bucket that is closed has lost it before the block is back.
  CO_TRY(co_await objects.set_bucket_setting(bucket, BucketSetting::kPolicy, std::move(policy),
                                             std::move(check)));
  Status done = co_await objects.set_bucket_setting(bucket, BucketSetting::kPublicAccessBlock,
                                                    std::move(block));
  co_return done;
}

std::optional<PublicAccess> public_access_of(const object::BucketInfo& bucket) {
  if (bucket.settings->find(BucketSetting::kAcl) != nullptr) return std::nullopt;
  const std::string* const policy = bucket.settings->find(BucketSetting::kPolicy);
  if (policy == nullptr) return PublicAccess::kNone;
  const std::string* const block = bucket.settings->find(BucketSetting::kPublicAccessBlock);
  if (block == nullptr || *block != access::kDeleted) return std::nullopt;
  for (const PublicAccess access : kPublicLevels) {
    if (*policy == public_policy(bucket.name, access)) return access;
  }
  return std::nullopt;
}

}  // namespace strata::app
