// Decides whether moto would serve a request that S3's rules refuse.
#include "objstore/api/s3/moto_waivers.h"

#include <fmt/format.h>

#include <utility>

#include "common/auth/access/owner.h"
#include "common/base/moto_mode.h"
#include "objstore/api/s3/call/permission.h"

namespace strata::s3 {
namespace {

// moto wants a signature only for an object that exists and is not public. One without an ACL has
// its bucket's.
async::Task<bool> moto_serves_unsigned(const Call& call) {
  if (call.request.key().empty() || call.request.form() != nullptr) co_return true;
  object::VersionName name{call.request.bucket(), call.request.key(), {}};
  const Result<object::ObjectInfo> found = co_await call.service.store.describe(std::move(name));
  if (!found.ok()) co_return found.error().code == Code::kNotFound;
  if (found->extras.acl.empty()) {
    const std::optional<access::Acl>& of_bucket = call.rules.access->acl;
    co_return of_bucket.has_value() && access::is_public(*of_bucket);
  }
  const Result<access::Acl> own = access::decode_acl(found->extras.acl);
  co_return own.ok() && access::is_public(*own);
}

}  // namespace

async::Task<Result<bool>> waive_signature(const Call& call) {
  const Status admitted = co_await authorize_action(call);
  if (admitted.ok() || admitted.error().code != Code::kPermissionDenied) co_return false;
  // Such an operation may be allowed by what its body says.
  if (call.operation.is(Trait::kAuthorizesItself) && !moto_mode::is_lenient()) co_return false;
  const bool served = co_await moto_serves_unsigned(call);
  if (!served) co_return false;
  CO_TRY(moto_mode::waive(
      admitted.error(),
      fmt::format("an unsigned {} that no policy or ACL allows", call.operation.name)));
  co_return true;
}

Status waive_policy(const Call& call, Error refusal) {
  if (refusal.code != Code::kPermissionDenied || !call.request.key().empty() ||
      !access::is_owner(*call.request.caller().principal, call.rules.owner)) {
    return refusal;
  }
  return moto_mode::waive(std::move(refusal),
                          fmt::format("{}, which the bucket's policy denies", call.operation.name));
}

Error waive_name_of_missing(std::string_view bucket, Error error) {
  if (error.reason != object::reason::kInvalidBucketName) return error;
  TRY(moto_mode::waive(std::move(error),
                       fmt::format("a request for the invalid bucket name \"{}\"", bucket)));
  return {Code::kNotFound, object::reason::kNoSuchBucket, "The specified bucket does not exist"};
}

}  // namespace strata::s3
