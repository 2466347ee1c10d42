// storage.objects.insert: media uploads, multipart uploads, and starting a resumable upload.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/object/uploading.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/multipart_related.h"
#include "objstore/object/conditions.h"

namespace strata::gcs {

namespace {

// Builds the new object from query and document, and authorizes the write. Both arguments outlive
// the task.
async::Task<Result<NewObject>> new_object(const Call& call, const Json& document) {
  NewObject object;
  object.name =
      call.query.has("name") ? std::string(call.query.get("name")) : text_in(document, "name");
  if (object.name.empty()) co_return missing_parameter("name");
  if (object.name.size() <= object::kKeyBytesMax) {
    call.summary.resource = call.bucket_name + "/" + object.name;
  }
  const std::string_view predefined = call.query.get("predefinedAcl");
  CO_TRY(co_await require_write(call, object.name, predefined, document));
  CO_TRY(apply_object_json(document, UpdateMode::kPatch, object.attributes, object.extras));
  CO_TRY_ASSIGN(object.stated.crc32c, checksum_in(document, "crc32c", kCrc32cBytes));
  CO_TRY_ASSIGN(object.stated.md5, checksum_in(document, "md5Hash", kMd5Bytes));
  CO_TRY(add_expected_hashes(call.head.headers, object.stated));
  CO_TRY_ASSIGN(object.conditions, write_conditions(call));
  if (const std::string* encoding = call.query.find("contentEncoding")) {
    Json patch;
    patch["contentEncoding"] = *encoding;
    CO_TRY(apply_object_json(patch, UpdateMode::kPatch, object.attributes, object.extras));
  }
  object.kms_key = text_in(document, "kmsKeyName");
  object.extras.owner = owner_of_new(call);
  apply_default_class(call, document, object.attributes, object.extras);
  CO_TRY(apply_new_acl(call, predefined, document, object.extras));
  co_return std::move(object);
}

ResponseTask insert_bytes(const Call& call) {
  const Json empty_document = Json::object();
  CO_TRY_ASSIGN(NewObject object, co_await new_object(call, empty_document));
  object.attributes.content_type = call.head.headers.get("content-type");
  CO_TRY_ASSIGN(
      const object::ObjectInfo info,
      co_await store_object(call, std::move(object), call.body, call.head.content_length));
  co_return object_response(call, info, call.query.has("predefinedAcl"));
}

ResponseTask insert_related(const Call& call) {
  CO_TRY_ASSIGN(const std::string boundary,
                http::boundary_of(call.head.headers.get("content-type"), "multipart/related"));
  RelatedBody body(call.body, boundary);
  CO_TRY(co_await body.read_head());
  CO_TRY_ASSIGN(const Json document, co_await document_of(call, body.json()));
  CO_TRY_ASSIGN(NewObject object, co_await new_object(call, document));
  if (object.attributes.content_type.empty()) object.attributes.content_type = body.content_type();
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await store_object(call, std::move(object), body, std::nullopt));
  co_return object_response(call, info, call.query.has("predefinedAcl"));
}

ResponseTask insert_resumable(const Call& call) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  CO_TRY_ASSIGN(NewObject object, co_await new_object(call, document));
  if (object.attributes.content_type.empty()) {
    object.attributes.content_type = call.head.headers.get("x-upload-content-type");
  }
  const std::string path = "/upload/storage/v1/b/" + call.bucket_name +
                           "/o?uploadType=resumable&name=" + codec::uri_encode(object.name, true) +
                           "&";
  co_return co_await begin_upload(call, std::move(object), path);
}

}  // namespace

async::Task<Result<UploadSession>> begin_session(const Call& call, NewObject object) {
  object::Conditions conditions = object.conditions;
  // A session stores only conditions on generations. So evaluate ETag and date conditions now, and
  // require the same generation at completion.
  if (!conditions.if_generation &&
      (conditions.if_match || conditions.if_none_match || conditions.if_unmodified_since)) {
    object::VersionName name{call.bucket_name, object.name, {}};
    const Result<object::ObjectInfo> there = co_await call.service.store.describe(std::move(name));
    conditions.if_generation = there.ok() && !there->delete_marker ? there->generation : 0;
  }
  // A doomed upload fails before gigabytes are sent.
  CO_TRY(co_await call.service.check_now(call.bucket_name, object.name, conditions));
  UploadSession session;
  session.bucket = call.bucket_name;
  session.object = object.name;
  session.size_range = object.stated.size;
  session.crc32c = std::move(object.stated.crc32c);
  session.md5 = std::move(object.stated.md5);
  session.conditions = std::move(conditions);
  CO_TRY_ASSIGN(session.customer_key, customer_key(call.head.headers));
  CO_TRY_ASSIGN(const object::UploadInfo upload, co_await begin_parts(call, std::move(object)));
  session.upload_id = upload.upload_id;
  co_return std::move(session);
}

async::Task<Result<object::ObjectInfo>> store_object(const Call& call, NewObject object,
                                                     async::ByteSource& raw,
                                                     std::optional<uint64_t> size) {
  HashedUpload upload(raw, std::move(object.stated));
  object::PutRequest put;
  put.cause = call.cause;
  put.by_form = call.form != nullptr;
  put.bucket = call.bucket_name;
  put.key = std::move(object.name);
  put.attributes = std::move(object.attributes);
  put.extras = std::move(object.extras);
  put.conditions = std::move(object.conditions);
  put.size_bytes = size;
  put.checksums = upload.checksums_at_end();
  CO_TRY_ASSIGN(put.encryption, encryption_of_new(call, object.kms_key));
  Result<object::ObjectInfo> stored = co_await call.service.store.put(std::move(put), upload);
  co_return std::move(stored);
}

async::Task<Result<object::UploadInfo>> begin_parts(const Call& call, NewObject object) {
  object::CreateUploadRequest create;
  create.bucket = call.bucket_name;
  create.key = std::move(object.name);
  create.attributes = std::move(object.attributes);
  create.extras = std::move(object.extras);
  create.checksum_algorithm = digest::ChecksumAlgorithm::kCrc32c;
  create.checksum_full_object = true;
  CO_TRY_ASSIGN(create.encryption, encryption_of_new(call, object.kms_key));
  Result<object::UploadInfo> begun = co_await call.service.store.create_upload(std::move(create));
  co_return std::move(begun);
}

ResponseTask begin_upload(const Call& call, NewObject object, std::string_view path) {
  std::optional<uint64_t> size;
  if (const std::string* length = call.head.headers.find("x-upload-content-length")) {
    size = gateway::parse_long(trim(*length));
    if (!size) co_return invalid("X-Upload-Content-Length is no number.");
  }
  const bool shows_acl =
      object_context_of(call).full &&
      api::require_of(requester_of(call), {call.rules, "s3:GetObjectAcl", object.name},
                      &object.extras)
          .ok();
  CO_TRY_ASSIGN(UploadSession session, co_await begin_session(call, std::move(object)));
  session.size_bytes = size;
  session.shows_acl = shows_acl;
  session.xml = call.operation.surface == Surface::kXml;
  const std::string token = call.service.sessions.token_of(session);
  Response response = empty_response(session.xml ? 201 : 200);
  std::string location = address_of_request(call.head);
  location.append(path).append("upload_id=").append(token);
  response.head.headers.add("location", std::move(location));
  response.head.headers.add("x-guploader-uploadid", token);
  co_return std::move(response);
}

ResponseTask insert_object(const Call& call) {
  const std::string_view type = call.query.get("uploadType");
  if (type == "media") co_return co_await insert_bytes(call);
  if (type == "multipart") co_return co_await insert_related(call);
  if (type == "resumable") co_return co_await insert_resumable(call);
  co_return invalid("Invalid upload request: uploadType is media, multipart or resumable.");
}

}  // namespace strata::gcs
