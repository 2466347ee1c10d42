// GetBucketLogging and PutBucketLogging.
#include "common/base/error_values.h"
#include "objstore/api/s3/call/acl_headers.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/delivery/access_log.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/bucket_config/logging.h"
#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::s3 {
namespace {

Error invalid_log_target(const bucket_config::Logging& logging, std::string message) {
  return Error(Code::kInvalidArgument, code::kInvalidLogTarget, std::move(message))
      .with(error_value::kValue, logging.bucket);
}

Status check_log_target(const Call& call, const bucket_config::Logging& logging,
                        const api::Bucket& target) {
  if (target.rules.owner != call.rules.owner) {
    return invalid_log_target(
        logging, "The owner for the bucket to be logged and the target bucket must be the same.");
  }
  const std::string& region = call.service.region_of(call.bucket);
  if (const std::string& other = call.service.region_of(target.info); other != region) {
    // The space that ends the message is AWS's.
    Error refused(Code::kPermissionDenied, code::kCrossLocationLogging,
                  "Cross S3 location logging not allowed. ");
    if (region != "us-east-1") refused = std::move(refused).with(error_value::kActual, region);
    return std::move(refused).with(error_value::kStated, other);
  }
  if (target.rules.requester_pays) {
    return invalid_log_target(logging,
                              "The target bucket for logging must not have Requester Pays.");
  }
  if (logging.grants.empty()) return {};
  access::Acl acl{call.service.directory.canonical_id(target.rules.owner), {}};
  TRY_ASSIGN(acl.grants, grants_of_logs(logging));
  TRY(check_acl(acl, acl.owner_id, call.service.directory));
  return check_acl_allowed(*target.rules.access, acl, acl.owner_id);
}

}  // namespace

ResponseTask get_bucket_logging(const Call& call) {
  codec::XmlElement root;
  if (const std::string* const kept = call.bucket.settings->find(object::BucketSetting::kLogging)) {
    CO_TRY_ASSIGN(root, bucket_config::read_tree(*kept));
  }
  co_return xml_response(200, bucket_config::render_logging(root));
}

ResponseTask put_bucket_logging(const Call& call) {
  CO_TRY_ASSIGN(codec::XmlElement root, co_await read_parsed(call, bucket_config::parse_logging));
  std::optional<std::string> kept;
  if (!root.children.empty()) {
    const bucket_config::Logging logging = bucket_config::logging_of(root);
    const Result<api::Bucket> target = co_await call.service.find_bucket(logging.bucket);
    if (!target.ok()) {
      if (!is_lasting_failure(target.error())) co_return target.error();
      co_return invalid_log_target(logging, "The target bucket for logging does not exist");
    }
    CO_TRY(check_log_target(call, logging, *target));
    note_who_configures(call, root);
    kept = bucket_config::render_tree(root);
  }
  CO_TRY(co_await call.service.store.set_bucket_setting(
      call.request.bucket(), object::BucketSetting::kLogging, std::move(kept)));
  co_return empty_response(200);
}

}  // namespace strata::s3
