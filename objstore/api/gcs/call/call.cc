// JSON responses and bucket edits for GCS operations.
#include "objstore/api/gcs/call/call.h"

#include <utility>

#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

Call Call::at(const api::Bucket& other, const std::string& key) const {
  return {
      service,          operation,       head,    query,      identity,    caller,     body,
      document_memory,  other.info.name, key,     third_name, fourth_name, other.info, other.rules,
      other.settings(), summary,         nullptr, nullptr,    cause};
}

Response json_response(std::string document) {
  return gateway::text_response(200, kJsonType, std::move(document));
}

Response list_response(std::string_view kind, const std::vector<std::string>& items,
                       std::string_view next_token) {
  JsonWriter out;
  out.open().text("kind", kind).text_if_any("nextPageToken", next_token);
  if (!items.empty()) {
    out.open_list("items");
    for (const std::string& item : items) out.raw_item(item);
    out.close_list();
  }
  out.close();
  return json_response(std::move(out).take());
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
