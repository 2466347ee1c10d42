// Get, Put and Delete for bucket configurations stored as XML: CORS, lifecycle, website and default
// encryption. Documents are re-serialized before storing, so that they always parse again.
#include <utility>

#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/bucket_config/website.h"

namespace strata::s3 {

namespace {

using object::BucketSetting;

Result<Response> stored_document(const Call& call, BucketSetting kind, const char* missing) {
  const std::string* const document = call.bucket.settings->find(kind);
  if (document == nullptr) return Error(Code::kNotFound, call.operation.unset, missing);
  return xml_response(200, *document);
}

async::Task<Status> store_document(const Call& call, BucketSetting kind, std::string document) {
  if (document.size() > object::kBucketSettingBytesMax) {
    co_return invalid_request("The configuration is too large: it has more than " +
                              std::to_string(object::kBucketSettingBytesMax) + " bytes.");
  }
  Status stored = co_await call.service.store.set_bucket_setting(call.request.bucket(), kind,
                                                                 std::move(document));
  co_return std::move(stored);
}

ResponseTask delete_document(const Call& call, BucketSetting kind) {
  CO_TRY(co_await call.service.store.set_bucket_setting(call.request.bucket(), kind, std::nullopt));
  co_return empty_response(204);
}

// The header with the minimum object size for lifecycle transitions.
constexpr const char* kMinimumSize = "x-amz-transition-default-minimum-object-size";
constexpr const char* kMinimumSizeDefault = "all_storage_classes_128K";
constexpr const char* kMinimumSizeVaries = "varies_by_storage_class";

}  // namespace

ResponseTask get_bucket_cors(const Call& call) {
  co_return stored_document(call, BucketSetting::kCors, "The CORS configuration does not exist");
}

ResponseTask put_bucket_cors(const Call& call) {
  CO_TRY_ASSIGN(const std::string xml, co_await read_document(call, bucket_config::kCorsXmlBytesMax,
                                                              Integrity::kRequired));
  CO_TRY_ASSIGN(const bucket_config::CorsConfiguration cors, bucket_config::parse_cors(xml));
  CO_TRY(co_await store_document(call, BucketSetting::kCors, bucket_config::render_cors(cors)));
  co_return empty_response(200);
}

ResponseTask delete_bucket_cors(const Call& call) {
  return delete_document(call, BucketSetting::kCors);
}

ResponseTask get_bucket_lifecycle(const Call& call) {
  CO_TRY_ASSIGN(Response response, stored_document(call, BucketSetting::kLifecycle,
                                                   "The lifecycle configuration does not exist"));
  const bool varies = call.settings.lifecycle && call.settings.lifecycle->archives_small;
  if (varies) {
    response.body = bucket_config::render_lifecycle({.rules = call.settings.lifecycle->rules});
  }
  response.head.headers.add(kMinimumSize, varies ? kMinimumSizeVaries : kMinimumSizeDefault);
  co_return std::move(response);
}

ResponseTask put_bucket_lifecycle(const Call& call) {
  const std::string* const size = call.request.headers().find(kMinimumSize);
  const bool varies = size != nullptr && *size == kMinimumSizeVaries;
  if (size != nullptr && !varies && *size != kMinimumSizeDefault) {
    co_return bucket_config::invalid_request("Invalid TransitionDefaultMinimumObjectSize found: " +
                                             size->substr(0, kOperationNameBytesMax));
  }
  CO_TRY_ASSIGN(
      const std::string xml,
      co_await read_document(call, bucket_config::kLifecycleXmlBytesMax, Integrity::kRequired));
  // The time is a good enough seed: generated rule ids need only be unique within the document.
  const auto seed = static_cast<uint64_t>(call.service.clock.wall_now().time_since_epoch().count());
  CO_TRY_ASSIGN(bucket_config::LifecycleConfiguration lifecycle,
                bucket_config::parse_lifecycle(xml, seed));
  if (lifecycle.archives_small) co_return bucket_config::malformed();
  const bool locks = call.bucket.settings->find(BucketSetting::kObjectLock) != nullptr;
  CO_TRY(
      bucket_config::check_extensions(lifecycle, call.service.checks == Checks::kLenient, locks));
  lifecycle.archives_small = varies;
  CO_TRY(co_await store_document(call, BucketSetting::kLifecycle,
                                 bucket_config::render_lifecycle(lifecycle)));
  Response response = empty_response(200);
  response.head.headers.add(kMinimumSize, varies ? kMinimumSizeVaries : kMinimumSizeDefault);
  co_return std::move(response);
}

ResponseTask delete_bucket_lifecycle(const Call& call) {
  return delete_document(call, BucketSetting::kLifecycle);
}

ResponseTask get_bucket_website(const Call& call) {
  co_return stored_document(call, BucketSetting::kWebsite,
                            "The specified bucket does not have a website configuration");
}

ResponseTask put_bucket_website(const Call& call) {
  CO_TRY_ASSIGN(const std::string xml,
                co_await read_document(call, bucket_config::kWebsiteXmlBytesMax));
  CO_TRY_ASSIGN(const bucket_config::WebsiteConfiguration website,
                bucket_config::parse_website(xml));
  CO_TRY(co_await store_document(call, BucketSetting::kWebsite,
                                 bucket_config::render_website(website)));
  co_return empty_response(200);
}

ResponseTask delete_bucket_website(const Call& call) {
  return delete_document(call, BucketSetting::kWebsite);
}

ResponseTask get_bucket_encryption(const Call& call) {
  if (call.settings.encryption ||
      (call.service.key_options.encrypt_always && !call.settings.unreadable_encryption)) {
    const auto shown = call.settings.encryption.value_or(bucket_config::DefaultEncryption());
    co_return xml_response(200, bucket_config::show_default_encryption(shown));
  }
  co_return stored_document(call, BucketSetting::kEncryption,
                            "The server side encryption configuration was not found");
}

ResponseTask put_bucket_encryption(const Call& call) {
  CO_TRY_ASSIGN(const std::string xml,
                co_await read_document(call, bucket_config::kEncryptionXmlBytesMax));
  CO_TRY_ASSIGN(const bucket_config::DefaultEncryption encryption,
                bucket_config::parse_default_encryption(xml));
  object::BucketEdit edit = [&encryption](const object::BucketInfo& /*bucket*/,
                                          object::BucketSettings& settings) -> Status {
    bucket_config::DefaultEncryption next = encryption;
    next.is_initial = false;
    // A client that does not know of blocked types must not lift a block.
    const std::string* const before = settings.find(BucketSetting::kEncryption);
    if (before != nullptr && !next.blocks_customer_keys.has_value()) {
      const auto parsed = bucket_config::parse_default_encryption(*before);
      if (parsed.ok()) next.blocks_customer_keys = parsed->blocks_customer_keys;
    }
    settings.set(BucketSetting::kEncryption, bucket_config::render_default_encryption(next));
    return {};
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.request.bucket(), std::move(edit)));
  co_return empty_response(200);
}

ResponseTask delete_bucket_encryption(const Call& call) {
  return delete_document(call, BucketSetting::kEncryption);
}

}  // namespace strata::s3
