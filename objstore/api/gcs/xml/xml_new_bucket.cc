// PUT Bucket: converts its document and headers to the JSON API's bucket resource.
#include <utility>

#include "common/auth/access/acl.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "common/gateway/document.h"
#include "common/gateway/ignored.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/new_bucket.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {
namespace {

constexpr codec::XmlLimits kNewBucketXml{.bytes_max = 64 * kKiB, .elements_max = 256};
constexpr gateway::DocumentLimits kNewBucketDocument{
    .bytes_max = kNewBucketXml.bytes_max,
    .tree_bytes_max = kNewBucketXml.elements_max * gateway::kXmlElementBytes};

// The members of a bucket resource that an element stands for.
Json members_of_element(const codec::XmlElement& element) {
  Json members = Json::object();
  if (element.name == "LocationConstraint") members["location"] = trim(element.text);
  if (element.name == "StorageClass") members["storageClass"] = trim(element.text);
  const codec::XmlElement* const regions = element.child("DataLocations");
  if (element.name == "CustomPlacementConfig" && regions != nullptr) {
    for (const codec::XmlElement& region : regions->children) {
      members["customPlacementConfig"]["dataLocations"].push_back(trim(region.text));
    }
  }
  return members;
}

// S3's clients send values that Google lacks. Those are reported, and the bucket is made anyway.
Json resource_of_configuration(const Call& call, std::string_view text) {
  Json resource = Json::object();
  if (trim(text).empty()) return resource;
  const Result<codec::XmlElement> root = codec::parse_xml(text, kNewBucketXml);
  if (!root.ok()) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kBody,
                          "CreateBucketConfiguration");
    return resource;
  }
  gateway::note_ignored_xml(call.summary, *root);
  for (const codec::XmlElement& element : root->children) {
    Json extended = resource;
    extended.update(members_of_element(element));
    object::BucketSettings trial;
    if (apply_bucket_json(extended, BucketUpdateMode::kNew, {}, trial).ok()) {
      resource = std::move(extended);
    } else {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kBody, element.name);
    }
  }
  return resource;
}

}  // namespace

ResponseTask xml_put_bucket(const Call& call) {
  const http::Headers& headers = call.head.headers;
  const std::string_view acl = headers.get("x-goog-acl");
  CO_TRY(require_of_bucket(call, "s3:CreateBucket", acl, call.bucket_name));
  if (!acl.empty() && canned_name(acl) != "private")
    CO_TRY(require_of_bucket(call, "s3:PutBucketAcl", acl, call.bucket_name));
  CO_TRY_ASSIGN(const gateway::Document body,
                co_await gateway::read_document(call.body, call.head.content_length,
                                                kNewBucketDocument, call.service.memory));
  Json resource = resource_of_configuration(call, body.text);
  const std::string_view period = headers.get("x-goog-bucket-retention-period");
  if (!period.empty()) {
    CO_TRY(require_of_bucket(call, "s3:PutBucketObjectLockConfiguration", acl, call.bucket_name));
    resource["retentionPolicy"]["retentionPeriod"] = period;
  }
  const std::string lock = ascii_lower(headers.get("x-goog-bucket-object-lock-enabled"));
  if (!lock.empty() && lock != "true" && lock != "false") {
    co_return invalid("x-goog-bucket-object-lock-enabled is true or false.");
  }
  CO_TRY_ASSIGN(object::CreateBucketRequest create,
                new_bucket_request(call, call.bucket_name, resource, lock == "true"));
  if (!acl.empty()) {
    const std::string owner = call.service.directory.canonical_id(call.caller.account);
    CO_TRY_ASSIGN(const access::Acl list,
                  predefined_acl(acl, access::AclOf::kBucket, owner, owner));
    create.settings.set(object::BucketSetting::kAcl, access::encode_acl(list));
  }
  CO_TRY(co_await call.service.store.create_bucket(std::move(create)));
  co_return empty_response(200);
}

}  // namespace strata::gcs
