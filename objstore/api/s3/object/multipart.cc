// CreateMultipartUpload, UploadPart, CompleteMultipartUpload, AbortMultipartUpload.
#include <utility>

#include "common/base/parse.h"
#include "common/net/http/server.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/expiration_header.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/call/xml_bodies.h"
#include "objstore/api/s3/request/claimed_checksum.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/upload_body.h"
#include "objstore/object/checksums.h"
#include "objstore/object/completion.h"
#include "objstore/object/upload_start.h"

namespace strata::s3 {

namespace {

// Whether x-amz-checksum-type says FULL_OBJECT; nullopt when it is absent.
Result<std::optional<bool>> wants_full_object(const http::Headers& headers) {
  const std::string* type = headers.find("x-amz-checksum-type");
  if (type == nullptr) return std::optional<bool>();
  if (ascii_iequals(*type, "FULL_OBJECT")) return std::optional<bool>(true);
  if (ascii_iequals(*type, "COMPOSITE")) return std::optional<bool>(false);
  return invalid_request("Value for x-amz-checksum-type header is invalid.");
}

Status parse_upload_checksum(const http::Headers& headers, object::CreateUploadRequest& create) {
  TRY_ASSIGN(const std::optional<bool> full_object, wants_full_object(headers));
  const std::string* name = headers.find("x-amz-checksum-algorithm");
  if (name == nullptr) {
    if (!full_object) return {};
    return invalid_request(
        "The x-amz-checksum-type header can only be used with the "
        "x-amz-checksum-algorithm header.");
  }
  TRY_ASSIGN(const digest::ChecksumAlgorithm algorithm, parse_checksum_algorithm(*name));
  const bool always_full = algorithm == digest::ChecksumAlgorithm::kCrc64Nvme;
  const bool full = full_object.value_or(always_full);
  if (full != always_full && (always_full || !digest::checksum_combines(algorithm))) {
    return invalid_request("The " + std::string(full ? "FULL_OBJECT" : "COMPOSITE") +
                           " checksum type cannot be used with the " +
                           ascii_lower(digest::checksum_name(algorithm)) + " checksum algorithm.");
  }
  create.checksum_algorithm = algorithm;
  create.checksum_full_object = full;
  return {};
}

// Collects the request's expectations of the finished object, for the store to verify.
Result<object::CompleteRequest> complete_request(const VerifiedRequest& request) {
  object::CompleteRequest complete;
  complete.bucket = request.bucket();
  complete.key = request.key();
  complete.upload_id = request.query().get("uploadId");
  TRY_ASSIGN(complete.conditions, write_conditions(request.headers()));
  TRY_ASSIGN(complete.checksums, parse_stated_checksums(request.headers()));
  TRY_ASSIGN(complete.customer_key, customer_key(request.headers()));
  const std::string* size = request.headers().find("x-amz-mp-object-size");
  if (size != nullptr) {
    complete.size_bytes = parse_u64(*size);
    if (!complete.size_bytes) {
      return invalid_request("Value for x-amz-mp-object-size header is invalid.");
    }
  }
  return complete;
}

// The request's upload, without its parts.
async::Task<Result<object::ListPartsPage>> find_upload(const Call& call) {
  return call.service.store.list_parts(call.request.bucket(), call.request.key(),
                                       std::string(call.request.query().get("uploadId")), 0, 0);
}

// x-amz-checksum-type must be what the upload began with. An upload without an algorithm gets the
// default one, of the full object, but AWS lets no type be stated for it.
Status check_upload_type(const object::UploadInfo& upload, bool full_object, bool strict) {
  const bool full = !upload.checksum_algorithm || upload.checksum_full_object;
  if (full == full_object && (upload.checksum_algorithm || !strict)) return {};
  const std::string mode(upload.checksum_algorithm ? checksum_type(!full) : "null");
  return invalid_request("The upload was created using the " + mode +
                         " checksum mode. The complete request must use the same checksum mode.");
}

// Refuses the checksums that we could verify and AWS cannot, in a completion that states no type.
Status check_untyped_checksums(const object::UploadInfo& upload,
                               const object::CompleteRequest& complete) {
  if (!upload.checksum_algorithm) {
    for (const object::CompletePart& part : complete.parts) {
      if (!part.checksums.empty()) return object::invalid_part(part, "has no checksum on record");
    }
    return {};
  }
  // AWS takes the value for a COMPOSITE one, if the algorithm has such.
  if (upload.checksum_full_object && !complete.checksums.empty() &&
      *upload.checksum_algorithm != digest::ChecksumAlgorithm::kCrc64Nvme) {
    return object::wrong_upload_checksum(*upload.checksum_algorithm);
  }
  return {};
}

// Compares the completion's checksums with how the upload began. `complete` outlives the task.
async::Task<Status> fit_checksums(const Call& call, object::CompleteRequest& complete) {
  CO_TRY_ASSIGN(const std::optional<bool> full_object, wants_full_object(call.request.headers()));
  const bool strict = complete.strict;
  if (!full_object && !strict && !call.service.exact_responses) co_return Status();
  const Result<object::ListPartsPage> page = co_await find_upload(call);
  // This may repeat a completion whose response was lost, which the store recognizes.
  if (!page.ok() && page.error().reason == object::reason::kNoSuchUpload) co_return Status();
  if (!page.ok()) co_return page.error();
  if (call.service.exact_responses && !page->upload.checksum_algorithm &&
      object::find_checksum(complete.checksums, object::kDefaultChecksum) == nullptr) {
    complete.checksums.clear();  // AWS ignores what it has not computed
  }
  if (full_object) co_return check_upload_type(page->upload, *full_object, strict);
  if (strict) co_return check_untyped_checksums(page->upload, complete);
  co_return Status();
}

// Parses the list of parts. A missing upload is reported before a malformed document. The document
// outlives the task.
async::Task<Result<std::vector<object::CompletePart>>> named_parts(const Call& call,
                                                                   const std::string& document) {
  Result<std::vector<object::CompletePart>> parts = parse_complete(document);
  if (parts.ok()) co_return std::move(parts);
  CO_TRY(co_await find_upload(call));
  if (!document.empty()) co_return std::move(parts);
  co_return invalid_request("You must specify at least one part");
}

// On S3 a condition must have held since the upload began, not only at its end.
void refuse_changes_meanwhile(object::CompleteRequest& complete) {
  if (!complete.conditions.if_match && !complete.conditions.if_none_match) return;
  complete.conditions.decide = [id = complete.upload_id](const object::ObjectInfo* current,
                                                         object::Extras& /*next*/) -> Status {
    if (!object::changed_since_upload_began(id, current)) return {};
    return Error(Code::kConflict, object::reason::kConditionalConflict,
                 "the object was written or removed after the upload began");
  };
}

// Reports what a successful completion stated and the object does not have. The algorithm is chosen
// when the upload begins, and a repeated completion is recognized by its parts alone.
void note_unmet_expectations(const Call& call, const object::ObjectInfo& info) {
  const http::Headers& headers = call.request.headers();
  if (parse_u64(headers.get("x-amz-mp-object-size")).value_or(info.size_bytes) != info.size_bytes) {
    note_ignored_header(call, "x-amz-mp-object-size");
  }
  const auto algorithm = digest::parse_checksum_name(headers.get("x-amz-checksum-algorithm"));
  if (algorithm && object::find_checksum(info.checksums, *algorithm) == nullptr) {
    note_ignored_header(call, "x-amz-checksum-algorithm");
  }
  const Result<std::vector<object::StoredChecksum>> stated = parse_stated_checksums(headers);
  if (!stated.ok()) return;
  for (const object::StoredChecksum& one : *stated) {
    const object::StoredChecksum* const kept = object::find_checksum(info.checksums, one.algorithm);
    if (kept == nullptr || kept->value != one.value) {
      note_ignored_header(call, checksum_header(one.algorithm));
    }
  }
}

// Applies check_lock_integrity() to a part.
async::Task<Status> check_part_integrity(const Call& call, const UploadBody& body) {
  if (body.has_integrity_check()) co_return Status();
  if (call.bucket.settings->find(object::BucketSetting::kObjectLock) == nullptr) co_return Status();
  CO_TRY_ASSIGN(const object::ListPartsPage page, co_await find_upload(call));
  co_return check_lock_integrity(call, body, page.upload.extras);
}

}  // namespace

ResponseTask create_multipart_upload(const Call& call) {
  if (call.service.checks == Checks::kStrict && call.request.caller().is_anonymous()) {
    co_return Error(Code::kPermissionDenied, code::kAccessDenied,
                    "Anonymous users cannot initiate multipart uploads.  Please authenticate.");
  }
  CO_TRY(co_await check_conditions_now(call));
  object::CreateUploadRequest create;
  create.bucket = call.request.bucket();
  create.key = call.request.key();
  CO_TRY_ASSIGN(create.attributes, parse_attributes(call.request.headers()));
  CO_TRY_ASSIGN(create.extras, parse_extras(call));
  CO_TRY(parse_upload_checksum(call.request.headers(), create));
  CO_TRY_ASSIGN(create.encryption, write_encryption(call));
  CO_TRY_ASSIGN(const object::UploadInfo upload,
                co_await call.service.store.create_upload(std::move(create)));
  codec::XmlWriter xml = s3_document("InitiateMultipartUploadResult");
  xml.element("Bucket", call.request.bucket()).element("Key", call.request.key());
  xml.element("UploadId", upload.upload_id);
  Response response = xml_response(200, xml.finish());
  add_encryption_headers(response.head.headers, upload.extras, true);
  add_abort_headers(call, upload, response);
  if (upload.checksum_algorithm) {
    response.head.headers.add("x-amz-checksum-algorithm",
                              std::string(digest::checksum_name(*upload.checksum_algorithm)));
    response.head.headers.add("x-amz-checksum-type",
                              upload.checksum_full_object ? "FULL_OBJECT" : "COMPOSITE");
  }
  co_return std::move(response);
}

ResponseTask upload_part(const Call& call) {
  CO_TRY(co_await check_conditions_now(call));
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, object::kPartBytesMax));
  object::UploadPartRequest part;
  part.bucket = call.request.bucket();
  part.key = call.request.key();
  part.upload_id = call.request.query().get("uploadId");
  CO_TRY_ASSIGN(part.part_number, part_number_parameter(call.request.query()));
  CO_TRY_ASSIGN(part.customer_key, customer_key(call.request.headers()));
  CO_TRY(check_not_blocked(call));
  CO_TRY(co_await check_part_integrity(call, *upload));
  part.size_bytes = upload->size_bytes();
  part.checksums = upload->checksums_at_end();
  CO_TRY_ASSIGN(const object::PartInfo info,
                co_await call.service.store.upload_part(std::move(part), *upload));
  Response response = empty_response(200);
  response.head.headers.add("etag", quoted_etag(info.etag));
  add_encryption_headers(response.head.headers, info.extras, false);
  CO_TRY_ASSIGN(const std::vector<object::StoredChecksum> sent, upload->checksums_at_end()());
  for (const object::StoredChecksum& checksum : info.checksums) {
    // The default checksum is internal. If returned, clients would send it back at completion.
    if (checksum.algorithm == object::kDefaultChecksum &&
        object::find_checksum(sent, checksum.algorithm) == nullptr) {
      continue;
    }
    response.head.headers.add(checksum_header(checksum.algorithm), checksum_text(checksum));
  }
  co_return std::move(response);
}

ResponseTask complete_multipart_upload(const Call& call) {
  CO_TRY_ASSIGN(
      const std::unique_ptr<UploadBody> upload,
      UploadBody::open(call.request, call.body, kCompleteXmlBytesMax, ChecksumMeaning::kOfObject));
  CO_TRY_ASSIGN(object::CompleteRequest complete, complete_request(call.request));
  complete.cause = call.cause;
  CO_TRY(co_await require_match(call, complete.conditions, complete.key));
  CO_TRY_ASSIGN(const std::string document, co_await http::read_all(*upload, kCompleteXmlBytesMax));
  CO_TRY_ASSIGN(complete.parts, co_await named_parts(call, document));
  complete.strict = call.service.checks == Checks::kStrict;
  if (complete.strict) refuse_changes_meanwhile(complete);
  CO_TRY(co_await fit_checksums(call, complete));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.complete_upload(std::move(complete)));
  note_unmet_expectations(call, info);
  codec::XmlWriter xml = s3_document("CompleteMultipartUploadResult");
  xml.element("Location", call.request.parsed().address() + call.request.head().path);
  xml.element("Bucket", call.request.bucket()).element("Key", call.request.key());
  xml.element("ETag", quoted_etag(info.etag));
  write_checksums(xml, info.checksums, true);
  Response response = xml_response(200, xml.finish());
  add_encryption_headers(response.head.headers, info.extras, false);
  add_expiration_header(call, info, response);
  add_new_version_header(info.version_id, response);
  co_return std::move(response);
}

ResponseTask abort_multipart_upload(const Call& call) {
  std::string upload_id(call.request.query().get("uploadId"));
  CO_TRY(co_await call.service.store.abort_upload(call.request.bucket(), call.request.key(),
                                                  std::move(upload_id)));
  co_return empty_response(204);
}

}  // namespace strata::s3
