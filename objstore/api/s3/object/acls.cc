// The access control lists of buckets and objects.
#include <utility>

#include "common/auth/access/bucket_access.h"
#include "common/base/error_values.h"
#include "objstore/api/s3/call/acl_headers.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

namespace {

// The ACL from either the request's headers or its body, but not both. `target` outlives the task.
async::Task<Result<access::Acl>> stated_acl(const Call& call, const AclTarget& target) {
  CO_TRY_ASSIGN(std::optional<access::Acl> from_headers,
                acl_of_headers(call.request.headers(), target, call.service.directory));
  CO_TRY_ASSIGN(const std::string document,
                co_await read_document(call, kConfigurationXmlBytesMax));
  if (from_headers) {
    if (!document.empty()) {
      co_return Error(Code::kInvalidArgument, code::kUnexpectedContent,
                      "This request does not support content");
    }
    // `private` grants nothing, but is also rejected when ACLs are disabled.
    if (!call.rules.access->acls_count() && call.request.headers().get("x-amz-acl") == "private") {
      co_return acls_not_supported();
    }
    co_return std::move(*from_headers);
  }
  if (document.empty()) {
    co_return Error(Code::kInvalidArgument, code::kMissingSecurityHeader,
                    "Your request was missing a required header")
        .with(error_value::kVariant, variant::kMissingAcl);
  }
  CO_TRY_ASSIGN(access::Acl acl, parse_acl(document, call.service.checks));
  CO_TRY(check_acl(acl, target.owner_id, call.service.directory));
  co_return std::move(acl);
}

}  // namespace

ResponseTask get_bucket_acl(const Call& call) {
  const access::BucketAccess& rules = *call.rules.access;
  const std::string owner = call.service.directory.canonical_id(call.rules.owner);
  const access::Acl acl = rules.acls_count() && rules.acl ? *rules.acl : access::private_acl(owner);
  co_return xml_response(
      200, acl_document(acl, call.service.directory, !call.service.omit_legacy_elements));
}

ResponseTask put_bucket_acl(const Call& call) {
  const AclTarget target = acl_target(call, access::AclOf::kBucket, {});
  CO_TRY_ASSIGN(const access::Acl acl, co_await stated_acl(call, target));
  // Check against the settings at commit time, which may have changed since the lookup.
  object::BucketCheck check = [&](const object::BucketInfo& bucket) -> Status {
    TRY_ASSIGN(const BucketRules now, call.service.rules->rules_of(bucket));
    return check_acl_allowed(*now.access, acl, target.bucket_owner_id);
  };
  std::optional<std::string> document = access::encode_acl(acl);
  CO_TRY(co_await call.service.store.set_bucket_setting(
      call.request.bucket(), object::BucketSetting::kAcl, std::move(document), std::move(check)));
  co_return empty_response(200);
}

ResponseTask get_object_acl(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call.request));
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await read_version_info(call, name));
  const AclTarget target = acl_target(call, access::AclOf::kObject, info.extras.owner);
  access::Acl acl = access::private_acl(target.owner_id);
  if (!call.rules.access->acls_count()) {
    acl = access::private_acl(target.bucket_owner_id);
  } else if (!info.extras.acl.empty()) {
    CO_TRY_ASSIGN(acl, access::decode_acl(info.extras.acl));
  }
  Response response = xml_response(
      200, acl_document(acl, call.service.directory, !call.service.omit_legacy_elements));
  add_version_header(call.bucket, info.version_id, "x-amz-version-id", response);
  co_return std::move(response);
}

ResponseTask put_object_acl(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call.request));
  const Result<object::ObjectInfo> found = co_await read_version_info(call, name);
  if (!found.ok()) co_return as_error_of_marker(found.error());
  const object::ObjectInfo& info = *found;
  const AclTarget target = acl_target(call, access::AclOf::kObject, info.extras.owner);
  CO_TRY_ASSIGN(const access::Acl acl, co_await stated_acl(call, target));
  CO_TRY(check_acl_allowed(*call.rules.access, acl, target.bucket_owner_id));
  if (call.rules.access->acls_count()) {
    // If an unversioned object is overwritten meanwhile, the ACL is set on the new object.
    std::string document = access::encode_acl(acl);
    CO_TRY(co_await call.service.store.set_acl(std::move(name), std::move(document), call.cause));
  }
  Response response = empty_response(200);
  add_version_header(call.bucket, info.version_id, "x-amz-version-id", response);
  co_return std::move(response);
}

}  // namespace strata::s3
