// JSON responses and bucket edits for GCS operations.
#include "objstore/api/gcs/call/call.h"

#include <utility>

namespace strata::gcs {

Call Call::at(const api::Bucket& other, const std::string& key) const {
  return {
      service,          operation,       head,    query,      identity,    caller,     body,
      document_memory,  other.info.name, key,     third_name, fourth_name, other.info, other.rules,
      other.settings(), nullptr,         nullptr, nullptr,    cause};
}

Response json_response(std::string document, int status) {
  return gateway::text_response(status, kJsonType, std::move(document));
}

async::Task<Result<object::BucketInfo>> edited_bucket(const Call& call, object::BucketEdit edit) {
  object::BucketInfo edited;
  object::BucketEdit noting = [&](const object::BucketInfo& bucket,
                                  object::BucketSettings& settings) -> Status {
    TRY(edit(bucket, settings));
    edited = bucket;
    edited.settings = std::make_shared<const object::BucketSettings>(settings);
    return {};
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket_name, std::move(noting)));
  co_return std::move(edited);
}

}  // namespace strata::gcs
