// Operations on buckets, and the list of them. Their creation is create_bucket.cc.
#include <algorithm>
#include <utility>

#include "common/base/error_values.h"
#include "objstore/api/s3/call/minio_clients.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/owner_ids.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"
#include "objstore/api/s3/request/regions.h"
#include "objstore/api/shared/empty_bucket.h"
#include "objstore/object/records/lock_configuration.h"

namespace strata::s3 {

namespace {

struct BucketsPage {
  std::vector<object::BucketInfo> buckets;
  std::string next;  // the last name of the page, when there are more
};

// One page of the owner's buckets that have the prefix, sorted by name, starting after the token.
BucketsPage page_of(const Service& service, std::vector<object::BucketInfo> all,
                    std::string_view owner, std::string_view prefix, std::string_view region,
                    std::string_view after, size_t buckets_max) {
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  BucketsPage page;
  for (object::BucketInfo& bucket : all) {
    if (bucket.owner != owner) continue;
    if (bucket.name <= after || !bucket.name.starts_with(prefix)) continue;
    if (!region.empty() && service.region_of(bucket) != region) continue;
    if (page.buckets.size() == buckets_max) {
      page.next = page.buckets.back().name;
      break;
    }
    page.buckets.push_back(std::move(bucket));
  }
  return page;
}

// The region must be an AWS region or in use on this server.
Status check_region_asked(const Service& service, const std::vector<object::BucketInfo>& buckets,
                          std::string_view region) {
  if (service.checks != Checks::kStrict) return {};
  const auto is_there = [region](const auto& bucket) { return bucket.region == region; };
  if (region.empty() || region == service.region || is_aws_region(region) ||
      std::ranges::any_of(buckets, is_there)) {
    return {};
  }
  return invalid_argument("Argument value " + std::string(region) + " is not a valid AWS Region")
      .with(error_value::kArgument, "bucket-region");
}

constexpr int kForcedPagesMax = 1000;  // others may keep writing

// s3:ForceDeleteBucket stands for the right to delete each version, but overrides no Deny.
Status check_not_denied(const Call& call, const object::ObjectInfo& info) {
  for (const bool of_version : {false, true}) {
    api::AccessQuery query{call.rules, "s3:DeleteObject", info.key};
    if (of_version) query.version = info.version_id;
    TRY_ASSIGN(const access::Decision decision, api::decide(requester_of(call), query, nullptr));
    if (!decision.allowed && !decision.policy.empty()) return access_denied();
  }
  return {};
}

// A pass of its own, so that a refusal deletes nothing.
async::Task<Status> check_no_deletion_denied(const Call& call) {
  if (api::owns(requester_of(call), call.rules)) co_return Status();
  object::ListVersionsRequest list;
  list.bucket = call.request.bucket();
  for (int step = 0; step < kForcedPagesMax; ++step) {
    CO_TRY_ASSIGN(const object::ListVersionsPage page,
                  co_await call.service.store.list_versions(list));
    for (const object::ListedVersion& version : page.versions) {
      CO_TRY(check_not_denied(call, version.info));
    }
    if (!page.truncated) break;
    list.key_marker = page.next_key_marker;
    list.version_id_marker = page.next_version_id_marker;
  }
  co_return Status();
}

// MinIO's deletion of a bucket with its objects.
async::Task<Status> force_delete(const Call& call) {
  CO_TRY(require(call, "s3:ForceDeleteBucket", ""));
  CO_TRY_ASSIGN(const auto lock, object::lock_of(call.bucket));
  if (lock) {
    co_return Error(Code::kInvalidArgument, code::kMethodNotAllowed,
                    "A bucket with object lock cannot be deleted by force.");
  }
  CO_TRY(co_await check_no_deletion_denied(call));
  for (int step = 0; step < kForcedPagesMax; ++step) {
    CO_TRY_ASSIGN(const api::RemovedVersions removed,
                  co_await api::empty_some(call.service.store, call.request.bucket()));
    if (!removed.more) break;
  }
  CO_TRY(co_await call.service.store.delete_bucket(call.request.bucket()));
  co_return Status();
}

}  // namespace

ResponseTask list_buckets(const Call& call) {
  CO_TRY_ASSIGN(std::vector<object::BucketInfo> all, co_await buckets_to_list(call));
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const uint64_t buckets_max,
                number_parameter(query, "max-buckets", kBucketsPageMax, kBucketsPageMax + 1));
  if (buckets_max == 0 || buckets_max > kBucketsPageMax) {
    co_return invalid_argument("Argument max-buckets must be an integer between 1 and 10000.")
        .with(error_value::kParameter, "max-buckets");
  }
  std::string after;
  if (const std::string_view token = query.get("continuation-token"); !token.empty()) {
    CO_TRY_ASSIGN(after, decode_token(token));
  }
  CO_TRY(check_region_asked(call.service, all, query.get("bucket-region")));
  const std::string prefix(query.get("prefix"));
  // Only the account's own buckets, even if it can access others.
  const std::string& account = call.request.caller().account;
  const BucketsPage page =
      page_of(call.service, std::move(all), call.service.owner_in_record(account), prefix,
              query.get("bucket-region"), after, buckets_max);

  codec::XmlWriter xml = s3_document("ListAllMyBucketsResult");
  OwnerIds(call).write(xml, "Owner", account);
  xml.open("Buckets");
  for (const object::BucketInfo& bucket : page.buckets) {
    xml.open("Bucket").element("Name", bucket.name);
    xml.element("CreationDate", listed_time(bucket.created));
    xml.element("BucketRegion", call.service.region_of(bucket));
    xml.element("BucketArn", bucket_arn(bucket.name)).close();
  }
  xml.close();
  if (query.has("prefix")) xml.element("Prefix", prefix);
  if (!page.next.empty()) xml.element("ContinuationToken", encode_token(page.next));
  co_return xml_response(200, xml.finish());
}

ResponseTask head_bucket(const Call& call) {
  Response response = empty_response(200);
  response.head.headers.add("content-type", "application/xml");
  response.head.headers.add("x-amz-bucket-region", call.service.region_of(call.bucket));
  response.head.headers.add("x-amz-bucket-arn", bucket_arn(call.bucket.name));
  response.head.headers.add("x-amz-access-point-alias", "false");
  co_return std::move(response);
}

ResponseTask delete_bucket(const Call& call) {
  Status deleted = co_await call.service.store.delete_bucket(call.request.bucket());
  if (!deleted.ok() && deleted.error().reason == object::reason::kBucketNotEmpty &&
      call.service.checks == Checks::kLenient &&
      call.request.headers().get("x-minio-force-delete") == "true" &&
      !is_added_to_url(call, "x-minio-force-delete")) {
    deleted = co_await force_delete(call);
  }
  if (!deleted.ok()) co_return deleted.error();
  co_return empty_response(204);
}

ResponseTask get_bucket_location(const Call& call) {
  // The root element itself holds the region, and nothing where there is no constraint.
  std::string document = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<LocationConstraint xmlns=\"";
  document += kXmlNamespace;
  const std::string& region = call.service.region_of(call.bucket);
  if (region == kClassicRegion) co_return xml_response(200, document + "\"/>");
  document += "\">";
  document += region == "eu-west-1" && call.bucket.region == "EU" ? "EU" : region;
  document += "</LocationConstraint>";
  co_return xml_response(200, std::move(document));
}

}  // namespace strata::s3
