// Get, Put and Delete for bucket configurations stored as XML: CORS, lifecycle, website and default
// encryption. Documents are re-serialized before storing, so that they always parse again.
#include <functional>
#include <utility>

#include "common/net/http/server.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/upload_body.h"
#include "objstore/object/bucket_config/website.h"

namespace strata::s3 {

namespace {

using object::BucketSetting;

// Whether S3 takes the document only with Content-MD5 or a checksum of it.
enum class Integrity { kRequired, kOptional };

async::Task<Result<std::string>> read_document(const Call& call, size_t bytes_max,
                                               Integrity integrity) {
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, bytes_max));
  if (integrity == Integrity::kRequired && !upload->has_integrity_check()) {
    co_return Error(Code::kInvalidArgument, code::kInvalidRequest,
                    "Missing required header for this request: Content-MD5 OR x-amz-checksum-*");
  }
  Result<std::string> document = co_await http::read_all(*upload, bytes_max);
  if (document.ok() && document->empty()) {
    co_return Error(Code::kInvalidArgument, code::kMissingRequestBody, "Request Body is empty");
  }
  co_return std::move(document);
}

async::Task<Result<std::string>> stored_document(const Call& call, BucketSetting kind,
                                                 std::string_view missing) {
  const std::string* const document = call.bucket.settings->find(kind);
  if (document == nullptr) {
    co_return Error(Code::kNotFound, call.operation.unset, std::string(missing));
  }
  co_return *document;
}

async::Task<Status> store_document(const Call& call, BucketSetting kind, std::string document) {
  if (document.size() > object::kBucketSettingBytesMax) {
    co_return Error(Code::kInvalidArgument, code::kInvalidRequest,
                    "The configuration is too large: it has more than " +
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
  CO_TRY_ASSIGN(std::string document,
                co_await stored_document(call, BucketSetting::kCors,
                                         "The CORS configuration does not exist"));
  co_return xml_response(200, std::move(document));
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
  CO_TRY_ASSIGN(std::string document,
                co_await stored_document(call, BucketSetting::kLifecycle,
                                         "The lifecycle configuration does not exist"));
  const bool varies = call.settings.lifecycle && call.settings.lifecycle->archives_small;
  if (varies) document = bucket_config::render_lifecycle({.rules = call.settings.lifecycle->rules});
  Response response = xml_response(200, std::move(document));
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
  CO_TRY_ASSIGN(
      std::string document,
      co_await stored_document(call, BucketSetting::kWebsite,
                               "The specified bucket does not have a website configuration"));
  co_return xml_response(200, std::move(document));
}

ResponseTask put_bucket_website(const Call& call) {
  CO_TRY_ASSIGN(
      const std::string xml,
      co_await read_document(call, bucket_config::kWebsiteXmlBytesMax, Integrity::kOptional));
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
  if (call.service.key_options.encrypt_always &&
      call.bucket.settings->find(BucketSetting::kEncryption) == nullptr) {
    co_return xml_response(200, bucket_config::render_default_encryption({}));
  }
  CO_TRY_ASSIGN(std::string document,
                co_await stored_document(call, BucketSetting::kEncryption,
                                         "The server side encryption configuration was not found"));
  co_return xml_response(200, std::move(document));
}

ResponseTask put_bucket_encryption(const Call& call) {
  CO_TRY_ASSIGN(
      const std::string xml,
      co_await read_document(call, bucket_config::kEncryptionXmlBytesMax, Integrity::kOptional));
  CO_TRY_ASSIGN(const bucket_config::DefaultEncryption encryption,
                bucket_config::parse_default_encryption(xml));
  CO_TRY(co_await store_document(call, BucketSetting::kEncryption,
                                 bucket_config::render_default_encryption(encryption)));
  co_return empty_response(200);
}

ResponseTask delete_bucket_encryption(const Call& call) {
  return delete_document(call, BucketSetting::kEncryption);
}

}  // namespace strata::s3
