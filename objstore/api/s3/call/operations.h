// Declares the supported S3 operations and the Call that they receive.
//
// Each is one function, grouped into files by family. The pipeline calls it after authorizing
// access to the request's own resource.
//
// Thread rule: on the event loop of the request's connection; everything passed outlives the task.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/gateway/fault_injector.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/task.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/s3/call/checks.h"
#include "objstore/api/s3/call/new_bucket.h"
#include "objstore/api/s3/request/authenticator.h"
#include "objstore/api/s3/request/operation.h"
#include "objstore/api/s3/request/response.h"
#include "objstore/api/shared/service.h"
#include "objstore/object/bucket_config/lifecycle_due.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/object_store.h"

namespace strata::s3 {

using bucket_config::BucketRules;
using bucket_config::ParsedSettings;

// S3-specific server options.
struct Config {
  bool any_region = false;  // signatures and new buckets may name any region
  // Names below which "bucket.NAME" addresses a bucket, without port; path style always works.
  std::vector<std::string> domains{};
  bool signature_version2 = false;  // accept Signature Version 2
  bool version2_in_urls = false;    // accept it in URLs and forms only
  std::string open_key{};           // see AuthenticatorOptions
  // Origins (each with at most one *) that may access resources without CORS rules of their own.
  std::vector<std::string> cors_origins{};
  bool omit_legacy_elements = false;  // omit DisplayName and Resource, as AWS now does
  bool any_principal = false;         // bucket policies may name unknown principals
  // Copy AWS's responses even where ours are more useful, or where other servers' clients need
  // ours.
  bool exact_responses = false;
  NewBuckets new_buckets = NewBuckets::kClosed;
  // A caller who may not list all buckets gets the accessible ones, as on MinIO.
  bool list_usable_buckets = false;
  bool like_minio = false;  // the server stands in for MinIO
  Checks checks = Checks::kUsual;
  bool block_customer_keys = false;  // in the buckets that CreateBucket makes
  bucket_config::DayLength lifecycle_day = bucket_config::kRealDay;
};

// The dependencies and options of S3 operations.
struct Service : api::Service, Config {
  // Default CORS rules, for buckets without their own and for service-level requests. May be null.
  std::shared_ptr<const bucket_config::CorsConfiguration> cors;

  // A bucket that was made with the constraint "EU" keeps that name of its region.
  [[nodiscard]] const std::string& region_of(const object::BucketInfo& bucket) const {
    static const std::string kRegionOfEu = "eu-west-1";
    if (!any_region) return region;
    return bucket.region == "EU" ? kRegionOfEu : bucket.region;
  }
};

// One request to carry out. All of it outlives the task.
struct Call {
  Service& service;
  const OperationInfo& operation;
  const VerifiedRequest& request;
  async::ByteSource& body;
  // The request's bucket, looked up once. Has no name or settings if there is no bucket yet.
  const object::BucketInfo& bucket;
  const BucketRules& rules;
  const ParsedSettings& settings;
  http::Summary& summary;
  gateway::FaultPlan* fault_plan = nullptr;    // null: no fault injection
  const object::CauseSource* cause = nullptr;  // origin of the events that the request raises
};

// buckets.cc
[[nodiscard]] ResponseTask list_buckets(const Call& call);
[[nodiscard]] ResponseTask head_bucket(const Call& call);
[[nodiscard]] ResponseTask delete_bucket(const Call& call);
[[nodiscard]] ResponseTask get_bucket_location(const Call& call);

// create_bucket.cc
[[nodiscard]] ResponseTask create_bucket(const Call& call);

// bucket_versioning.cc
[[nodiscard]] ResponseTask get_bucket_versioning(const Call& call);
[[nodiscard]] ResponseTask put_bucket_versioning(const Call& call);
[[nodiscard]] ResponseTask list_object_versions(const Call& call);

// acls.cc
[[nodiscard]] ResponseTask get_bucket_acl(const Call& call);
[[nodiscard]] ResponseTask put_bucket_acl(const Call& call);
[[nodiscard]] ResponseTask get_object_acl(const Call& call);
[[nodiscard]] ResponseTask put_object_acl(const Call& call);

// bucket_policy.cc
[[nodiscard]] ResponseTask get_bucket_policy(const Call& call);
[[nodiscard]] ResponseTask put_bucket_policy(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_policy(const Call& call);
[[nodiscard]] ResponseTask get_bucket_policy_status(const Call& call);
[[nodiscard]] ResponseTask get_public_access_block(const Call& call);
[[nodiscard]] ResponseTask put_public_access_block(const Call& call);
[[nodiscard]] ResponseTask delete_public_access_block(const Call& call);
[[nodiscard]] ResponseTask get_bucket_ownership_controls(const Call& call);
[[nodiscard]] ResponseTask put_bucket_ownership_controls(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_ownership_controls(const Call& call);

// tagging.cc
[[nodiscard]] ResponseTask get_object_tagging(const Call& call);
[[nodiscard]] ResponseTask put_object_tagging(const Call& call);
[[nodiscard]] ResponseTask delete_object_tagging(const Call& call);
[[nodiscard]] ResponseTask get_bucket_tagging(const Call& call);
[[nodiscard]] ResponseTask put_bucket_tagging(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_tagging(const Call& call);

// object_lock.cc
[[nodiscard]] ResponseTask get_object_lock_configuration(const Call& call);
[[nodiscard]] ResponseTask put_object_lock_configuration(const Call& call);
[[nodiscard]] ResponseTask get_object_retention(const Call& call);
[[nodiscard]] ResponseTask put_object_retention(const Call& call);
[[nodiscard]] ResponseTask get_object_legal_hold(const Call& call);
[[nodiscard]] ResponseTask put_object_legal_hold(const Call& call);

// bucket_notification.cc
[[nodiscard]] ResponseTask get_bucket_notification(const Call& call);
[[nodiscard]] ResponseTask put_bucket_notification(const Call& call);
[[nodiscard]] ResponseTask listen_bucket_notification(const Call& call);

// bucket_defaults.cc
[[nodiscard]] ResponseTask get_bucket_default_storage_class(const Call& call);
[[nodiscard]] ResponseTask put_bucket_default_storage_class(const Call& call);

// bucket_logging.cc
[[nodiscard]] ResponseTask get_bucket_logging(const Call& call);
[[nodiscard]] ResponseTask put_bucket_logging(const Call& call);

// bucket_payment.cc
[[nodiscard]] ResponseTask get_bucket_request_payment(const Call& call);
[[nodiscard]] ResponseTask put_bucket_request_payment(const Call& call);

// bucket_replication.cc
[[nodiscard]] ResponseTask get_bucket_replication(const Call& call);
[[nodiscard]] ResponseTask put_bucket_replication(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_replication(const Call& call);

// inert_configurations.cc; the operation's selector determines the kind of configuration.
[[nodiscard]] ResponseTask get_inert(const Call& call);
[[nodiscard]] ResponseTask put_inert(const Call& call);
[[nodiscard]] ResponseTask delete_inert(const Call& call);
[[nodiscard]] ResponseTask list_inert(const Call& call);

// resource_tags.cc
[[nodiscard]] ResponseTask list_tags_for_resource(const Call& call);
[[nodiscard]] ResponseTask tag_resource(const Call& call);
[[nodiscard]] ResponseTask untag_resource(const Call& call);
[[nodiscard]] ResponseTask get_bucket_abac(const Call& call);
[[nodiscard]] ResponseTask put_bucket_abac(const Call& call);

// object_attributes.cc
[[nodiscard]] ResponseTask get_object_attributes(const Call& call);

// upload_part_copy.cc
[[nodiscard]] ResponseTask upload_part_copy(const Call& call);

// bucket_documents.cc
[[nodiscard]] ResponseTask get_bucket_cors(const Call& call);
[[nodiscard]] ResponseTask put_bucket_cors(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_cors(const Call& call);
[[nodiscard]] ResponseTask get_bucket_lifecycle(const Call& call);
[[nodiscard]] ResponseTask put_bucket_lifecycle(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_lifecycle(const Call& call);
[[nodiscard]] ResponseTask get_bucket_website(const Call& call);
[[nodiscard]] ResponseTask put_bucket_website(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_website(const Call& call);
[[nodiscard]] ResponseTask get_bucket_encryption(const Call& call);
[[nodiscard]] ResponseTask put_bucket_encryption(const Call& call);
[[nodiscard]] ResponseTask delete_bucket_encryption(const Call& call);

// list_objects.cc
[[nodiscard]] ResponseTask list_objects(const Call& call);
[[nodiscard]] ResponseTask list_objects_v2(const Call& call);

// get_object.cc
[[nodiscard]] ResponseTask get_object(const Call& call);
[[nodiscard]] ResponseTask head_object(const Call& call);

// put_object.cc
[[nodiscard]] ResponseTask put_object(const Call& call);

// restore_object.cc
[[nodiscard]] ResponseTask restore_object(const Call& call);

// post_object.cc
[[nodiscard]] ResponseTask post_object(const Call& call);

// copy_object.cc
[[nodiscard]] ResponseTask copy_object(const Call& call);

// delete_objects.cc
[[nodiscard]] ResponseTask delete_object(const Call& call);
[[nodiscard]] ResponseTask delete_objects(const Call& call);

// multipart.cc
[[nodiscard]] ResponseTask create_multipart_upload(const Call& call);
[[nodiscard]] ResponseTask upload_part(const Call& call);
[[nodiscard]] ResponseTask complete_multipart_upload(const Call& call);
[[nodiscard]] ResponseTask abort_multipart_upload(const Call& call);

// multipart_lists.cc
[[nodiscard]] ResponseTask list_parts(const Call& call);
[[nodiscard]] ResponseTask list_multipart_uploads(const Call& call);

}  // namespace strata::s3
