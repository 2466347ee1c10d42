// GetBucketReplication, PutBucketReplication and DeleteBucketReplication.
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/delivery/delivery_access.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/bucket_config/replication.h"

namespace strata::s3 {
namespace {

Status check_replication_source(const object::BucketInfo& bucket) {
  if (object::versioning_of(bucket) == object::Versioning::kEnabled) return {};
  return invalid_request(
      "Versioning must be 'Enabled' on the bucket to apply a replication configuration");
}

async::Task<Status> check_replication_destination(const Call& call, std::string name) {
  if (name == call.bucket.name) {
    co_return invalid_request("Destination bucket cannot be the same as the source bucket.");
  }
  const Result<object::BucketInfo> found = co_await call.service.store.bucket(std::move(name));
  if (!found.ok() && !is_lasting_failure(found.error())) co_return found.error();
  if (!found.ok() || object::versioning_of(*found) != object::Versioning::kEnabled) {
    co_return invalid_request("Destination bucket must have versioning enabled.");
  }
  co_return Status();
}

}  // namespace

ResponseTask get_bucket_replication(const Call& call) {
  const std::string* const kept = call.bucket.settings->find(object::BucketSetting::kReplication);
  if (kept == nullptr) {
    co_return Error(Code::kNotFound, call.operation.unset,
                    "The replication configuration was not found");
  }
  CO_TRY_ASSIGN(codec::XmlElement root, bucket_config::read_tree(*kept));
  co_return xml_response(
      200, bucket_config::render_tree(bucket_config::without_server_elements(std::move(root))));
}

ResponseTask put_bucket_replication(const Call& call) {
  CO_TRY_ASSIGN(const std::string xml,
                co_await read_document(call, object::kBucketSettingBytesMax));
  CO_TRY_ASSIGN(codec::XmlElement root, bucket_config::parse_replication(xml));
  const bucket_config::Replication replication = bucket_config::replication_of(root);
  CO_TRY(check_replication_source(call.bucket));
  CO_TRY(check_pass_role(call, replication.role));
  for (const bucket_config::ReplicationRule& rule : replication.rules) {
    CO_TRY(co_await check_replication_destination(call, rule.bucket));
  }
  note_who_configures(call, root);
  std::optional<std::string> kept = bucket_config::render_tree(root);
  object::BucketCheck still_versioned = check_replication_source;
  CO_TRY(co_await call.service.store.set_bucket_setting(
      call.request.bucket(), object::BucketSetting::kReplication, std::move(kept),
      std::move(still_versioned)));
  co_return empty_response(200);
}

ResponseTask delete_bucket_replication(const Call& call) {
  CO_TRY(co_await call.service.store.set_bucket_setting(
      call.request.bucket(), object::BucketSetting::kReplication, std::nullopt));
  co_return empty_response(204);
}

}  // namespace strata::s3
