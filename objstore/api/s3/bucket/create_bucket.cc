// CreateBucket.
#include <algorithm>
#include <utility>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/net/http/server.h"
#include "objstore/api/s3/bucket/bucket_namespace.h"
#include "objstore/api/s3/call/acl_headers.h"
#include "objstore/api/s3/call/minio_clients.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/xml_configurations.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/regions.h"
#include "objstore/api/s3/request/upload_body.h"
#include "objstore/object/bucket_config/default_encryption.h"
#include "objstore/object/bucket_config/tag_document.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/tags.h"

namespace strata::s3 {

namespace {

using object::BucketSetting;

// Whether the request has a body at all; CreateBucket may come without one.
bool has_body(const http::RequestHead& head) {
  return head.chunked || head.content_length.value_or(0) > 0;
}

Error invalid_location(std::string_view location) {
  return Error(Code::kInvalidArgument, code::kInvalidLocation,
               "The specified location-constraint is not valid")
      .with(error_value::kValue, location.substr(0, object::kRegionBytesMax));
}

Error illegal_location(std::string_view location, const std::string& region) {
  return Error(Code::kInvalidArgument, code::kIllegalLocation,
               "The " + std::string(location.substr(0, object::kRegionBytesMax)) +
                   " location constraint is incompatible for the region specific endpoint this "
                   "request was sent to: this is " +
                   region + ".")
      .with(error_value::kValue, location.substr(0, object::kRegionBytesMax));
}

Status check_location(std::string_view location, const std::string& region) {
  if (location.empty() || location == region) return {};
  if (location == "EU" && region == "eu-west-1") return {};
  if (!is_aws_region(location)) return invalid_location(location);
  return illegal_location(location, region);
}

// On AWS, only us-east-1 creates buckets in other regions or accepts a missing constraint. A
// missing one is also accepted in the server's own region.
Status check_endpoint_location(const Call& call, std::string_view location) {
  const std::string& endpoint = call.request.signed_region();
  if (!is_aws_region(endpoint) || endpoint == kClassicRegion) {
    return location == kClassicRegion ? Status(invalid_location(location)) : Status();
  }
  if (location.empty() && endpoint != call.service.region) {
    return illegal_location("unspecified", endpoint);
  }
  if (!check_location(location, endpoint).ok()) return illegal_location(location, endpoint);
  return {};
}

// The new bucket's region: the server's if one is configured, otherwise the client's choice.
Result<std::string> region_of_new(const Call& call, const std::string& location) {
  const Service& service = call.service;
  if (service.checks == Checks::kStrict) TRY(check_endpoint_location(call, location));
  if (!service.any_region) {
    TRY(check_location(location, service.region));
    return service.region;
  }
  const std::string& signed_for = call.request.signed_region();
  if (location.empty()) return is_aws_region(signed_for) ? signed_for : service.region;
  if (location == "EU") return std::string("eu-west-1");
  if (location == signed_for || is_aws_region(location)) return location;
  return check_location(location, service.region).error();
}

// Applies x-amz-bucket-object-lock-enabled, which also enables versioning permanently.
Status enable_object_lock(const Call& call, object::BucketSettings& settings) {
  const std::string* asked = call.request.headers().find("x-amz-bucket-object-lock-enabled");
  if (asked == nullptr || ascii_iequals(*asked, "false")) return {};
  if (!ascii_iequals(*asked, "true")) {
    return invalid_argument("x-amz-bucket-object-lock-enabled must be true or false.");
  }
  TRY(require(call, "s3:PutBucketObjectLockConfiguration", {}));
  TRY(require(call, "s3:PutBucketVersioning", {}));
  settings.set(BucketSetting::kVersioning,
               std::string(object::versioning_document(object::Versioning::kEnabled)));
  settings.set(BucketSetting::kObjectLock, object::lock_document({}));
  return {};
}

// x-amz-object-ownership.
Status set_ownership(const Call& call, object::BucketSettings& settings) {
  const std::string* name = call.request.headers().find("x-amz-object-ownership");
  if (name == nullptr) return {};
  const auto ownership = access::parse_ownership(*name);
  if (!ownership) {
    return invalid_argument(
               "Invalid x-amz-object-ownership header: BucketOwnerEnforced, "
               "BucketOwnerPreferred or ObjectWriter.")
        .with(error_value::kVariant, variant::kBadOwnership)
        .with(error_value::kArgument, "x-amz-object-ownership");
  }
  TRY(require(call, "s3:PutBucketOwnershipControls", {}));
  std::optional<std::string> kept;
  if (*ownership != access::Ownership::kBucketOwnerEnforced) kept = *name;
  settings.set(BucketSetting::kOwnership, std::move(kept));
  return {};
}

// Sets the new bucket's ACL. A public ACL is rejected if public access is blocked.
Status set_acl(const Call& call, object::BucketSettings& settings) {
  const http::Headers& headers = call.request.headers();
  if (!has_acl_headers(headers)) return {};
  if (headers.get("x-amz-acl") == "private") return check_no_grants(call);
  AclTarget target;
  target.of = access::AclOf::kBucket;
  target.owner_id = call.service.directory.canonical_id(call.request.caller().account);
  target.bucket_owner_id = target.owner_id;
  TRY_ASSIGN(const std::optional<access::Acl> acl,
             acl_of_headers(headers, target, call.service.directory));
  TRY(require(call, "s3:PutBucketAcl", {}));
  if (is_full_control_of(*acl, target.owner_id)) return {};
  TRY_ASSIGN(const std::optional<access::Ownership> ownership,
             access::decode_ownership(settings.find(BucketSetting::kOwnership)));
  if (ownership == access::Ownership::kBucketOwnerEnforced) {
    return Error(Code::kInvalidArgument, code::kAclWithOwnership,
                 "Bucket cannot have ACLs set with ObjectOwnership's BucketOwnerEnforced setting");
  }
  const bool blocked = settings.find(BucketSetting::kPublicAccessBlock) == nullptr;
  if (blocked && access::is_public(*acl)) {
    return Error(Code::kInvalidArgument, code::kAclWithPublicAccessBlock,
                 "Bucket cannot have public ACLs set with BlockPublicAccess enabled");
  }
  settings.set(BucketSetting::kAcl, access::encode_acl(*acl));
  return {};
}

// Applies the tags from CreateBucketConfiguration.
Status set_tags(const Call& call, const object::Tags& tags, object::BucketSettings& settings) {
  if (tags.empty()) return {};
  TRY(object::check_tags(tags, object::kBucketTagsMax));
  const api::ConditionValues stated{.tags = tags};
  TRY(api::require_of(requester_of(call),
                      {call.rules, "s3:TagResource", {}, {}, &stated, call.request.bucket()},
                      nullptr));
  settings.set(BucketSetting::kTagging, bucket_config::render_tags(tags));
  return {};
}

void set_blocked_encryption(const Call& call, object::BucketSettings& settings) {
  if (!call.service.block_customer_keys) return;
  bucket_config::DefaultEncryption initial;
  initial.blocks_customer_keys = true;
  initial.is_initial = true;
  settings.set(BucketSetting::kEncryption, bucket_config::render_default_encryption(initial));
}

// In us-east-1, recreating one's own bucket succeeds and resets its ACL. Other settings must
// match the existing ones. AWS rejects even the same tags.
async::Task<Status> create_again(const Call& call, const object::BucketSettings& stated,
                                 Error exists) {
  const http::Headers& headers = call.request.headers();
  const bool states_ownership = headers.find("x-amz-object-ownership") != nullptr;
  object::BucketCheck check = [&](const object::BucketInfo& bucket) -> Status {
    const auto same = [&](BucketSetting kind) {
      const std::string* const asked = stated.find(kind);
      const std::string* const is = bucket.settings->find(kind);
      return (asked == nullptr) == (is == nullptr) && (asked == nullptr || *asked == *is);
    };
    if (stated.find(BucketSetting::kObjectLock) != nullptr &&
        bucket.settings->find(BucketSetting::kObjectLock) == nullptr) {
      return exists;
    }
    if (stated.find(BucketSetting::kTagging) != nullptr &&
        (call.service.checks == Checks::kStrict || !same(BucketSetting::kTagging))) {
      return exists;
    }
    if (call.service.checks == Checks::kStrict &&
        call.service.region_of(bucket) != kClassicRegion) {
      return exists;
    }
    if (states_ownership && !same(BucketSetting::kOwnership)) return exists;
    TRY_ASSIGN(const BucketRules now, call.service.rules->rules_of(bucket));
    const std::string* const list = stated.find(BucketSetting::kAcl);
    if (list == nullptr) return {};
    if (!now.access->acls_count()) return exists;
    // So far the ACL was judged for a new bucket, without this one's policy and block.
    TRY(api::require_of(requester_of(call), {now, "s3:PutBucketAcl"}, nullptr));
    TRY_ASSIGN(const access::Acl asked, access::decode_acl(*list));
    return check_acl_allowed(*now.access, asked, call.service.directory.canonical_id(now.owner));
  };
  std::optional<std::string> acl;
  if (const std::string* list = stated.find(BucketSetting::kAcl)) acl = *list;
  Status done = co_await call.service.store.set_bucket_setting(
      call.request.bucket(), BucketSetting::kAcl, std::move(acl), std::move(check));
  co_return std::move(done);
}

// MinIO's clients learn from the error that the bucket was there.
bool may_create_again(const Call& call, bool in_classic_region) {
  if (call.request.headers().get("x-minio-force-create") == "true") return true;
  const bool as_minio = call.service.like_minio && call.service.checks == Checks::kLenient;
  return in_classic_region && !(as_minio && is_from_minio_client(call));
}

// AWS's rule is for new buckets only: rclone "creates" a bucket before it writes to it.
async::Task<Status> check_name_of_new(const Call& call) {
  Status checked = object::check_or_waive_s3_bucket_name(call.request.bucket());
  if (checked.ok() || call.request.headers().get("x-strata-bucket-names") == "any") {
    co_return Status();
  }
  const Result<object::BucketInfo> there =
      co_await call.service.store.bucket(call.request.bucket());
  if (there.ok()) co_return Status();
  co_return std::move(checked);
}

// Reads the optional CreateBucketConfiguration.
async::Task<Result<NewBucket>> read_new_bucket(const Call& call) {
  if (!has_body(call.request.head())) co_return NewBucket();
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, kConfigurationXmlBytesMax));
  CO_TRY_ASSIGN(const std::string xml, co_await http::read_all(*upload, kConfigurationXmlBytesMax));
  if (xml.empty()) co_return NewBucket();
  co_return parse_create_bucket(xml);
}

}  // namespace

object::BucketSettings settings_of_new(NewBuckets kind) {
  object::BucketSettings settings;
  if (kind == NewBuckets::kOpen) {
    settings.set(BucketSetting::kOwnership, std::string(access::kDeleted));
    settings.set(BucketSetting::kPublicAccessBlock, std::string(access::kDeleted));
  }
  return settings;
}

ResponseTask create_bucket(const Call& call) {
  CO_TRY(co_await check_name_of_new(call));
  const Result<NewBucket> document = co_await read_new_bucket(call);
  const Result<std::string> region =
      document.ok() ? region_of_new(call, document->location) : document.error();
  // Authorize only now, because policies can test the location constraint.
  api::ConditionValues condition_values;
  if (region.ok()) condition_values.add("locationconstraint", &*region);
  if (document.ok()) condition_values.tags = document->tags;
  CO_TRY(co_await authorize_action(call, &condition_values));
  CO_TRY_ASSIGN(const NewBucket asked, document);
  object::CreateBucketRequest create;
  create.name = call.request.bucket();
  CO_TRY_ASSIGN(create.region, region);
  CO_TRY(check_namespace(call, create.region));
  const bool classic = create.region == kClassicRegion;
  if (asked.location == "EU") create.region = asked.location;
  create.owner = call.service.owner_in_record(call.request.caller().account);
  create.settings = settings_of_new(call.service.new_buckets);
  set_blocked_encryption(call, create.settings);
  CO_TRY(enable_object_lock(call, create.settings));
  CO_TRY(set_ownership(call, create.settings));
  CO_TRY(set_acl(call, create.settings));
  CO_TRY(set_tags(call, asked.tags, create.settings));
  const object::BucketSettings stated = create.settings;
  Status made = co_await call.service.store.create_bucket(std::move(create));
  if (!made.ok()) {
    Error error = made.error();
    if (error.reason != object::reason::kBucketExists || !may_create_again(call, classic)) {
      co_return std::move(error);
    }
    CO_TRY(co_await create_again(call, stated, std::move(error)));
  }
  Response response = empty_response(200);
  const ParsedRequest& parsed = call.request.parsed();
  const std::string path = "/" + parsed.bucket();
  response.head.headers.add(
      "location", classic ? path : parsed.address() + (parsed.virtual_host() ? "" : path) + "/");
  response.head.headers.add("x-amz-bucket-arn", bucket_arn(parsed.bucket()));
  co_return std::move(response);
}

}  // namespace strata::s3
