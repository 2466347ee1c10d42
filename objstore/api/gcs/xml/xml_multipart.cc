// The XML API's multipart uploads, which map directly to the object store's.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "common/gateway/document.h"
#include "common/gateway/ignored.h"
#include "common/net/http/server.h"
#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/xml_headers.h"

namespace strata::gcs {

namespace {

constexpr gateway::DocumentLimits kPartsDocument{
    .bytes_max = codec::XmlLimits().bytes_max,
    .tree_bytes_max = codec::XmlLimits().elements_max * gateway::kXmlElementBytes};

Result<std::vector<object::CompletePart>> parse_parts(const Call& call, std::string_view text) {
  TRY_ASSIGN(const codec::XmlElement root, codec::parse_xml(text));
  if (root.name != "CompleteMultipartUpload") return invalid("The document lists no parts.");
  gateway::note_ignored_xml(call.summary, root);
  std::vector<object::CompletePart> parts;
  for (const codec::XmlElement& part : root.children) {
    const std::optional<uint64_t> number = parse_u64(trim(part.child_text("PartNumber")));
    if (part.name != "Part" || !number || *number > object::kPartNumberMax) {
      return invalid("The document lists something that is no part.");
    }
    std::string_view etag = trim(part.child_text("ETag"));
    if (etag.size() >= 2 && etag.starts_with('"') && etag.ends_with('"')) {
      etag = etag.substr(1, etag.size() - 2);
    }
    parts.push_back({static_cast<uint32_t>(*number), std::string(etag), {}});
  }
  return parts;
}

// Barman, like other users of Google's Python classes, completes an upload with the headers that
// a part has left behind.
async::Task<Result<bool>> is_crc32c_of_a_part(const Call& call, const std::string& crc32c) {
  const std::string upload_id(call.query.get("uploadId"));
  object::ListPartsPage page;
  do {
    CO_TRY_ASSIGN(
        page, co_await call.service.store.list_parts(call.bucket_name, call.object_name, upload_id,
                                                     page.next_part_number, object::kListKeysMax));
    for (const object::PartInfo& part : page.parts) {
      if (std::ranges::count(part.checksums, crc32c, &object::StoredChecksum::value) > 0)
        co_return true;
    }
  } while (page.truncated);
  co_return false;
}

}  // namespace

ResponseTask xml_begin_parts(const Call& call) {
  CO_TRY_ASSIGN(NewObject object, co_await object_of_headers(call));
  CO_TRY_ASSIGN(const object::UploadInfo upload, co_await begin_parts(call, std::move(object)));
  codec::XmlWriter xml("InitiateMultipartUploadResult", kXmlNamespace);
  xml.element("Bucket", call.bucket_name).element("Key", call.object_name);
  xml.element("UploadId", upload.upload_id);
  co_return xml_response(xml.finish());
}

ResponseTask xml_put_part(const Call& call) {
  const std::optional<uint64_t> number = parse_u64(call.query.get("partNumber"));
  if (!number || *number > object::kPartNumberMax) co_return invalid("partNumber is no number.");
  ExpectedHashes stated;
  CO_TRY(add_expected_hashes(call.head.headers, stated));
  HashedUpload upload(call.body, std::move(stated));
  object::UploadPartRequest part;
  part.bucket = call.bucket_name;
  part.key = call.object_name;
  part.upload_id = call.query.get("uploadId");
  part.part_number = static_cast<uint32_t>(*number);
  part.size_bytes = call.head.content_length;
  CO_TRY_ASSIGN(part.customer_key, customer_key(call.head.headers));
  part.checksums = upload.checksums_at_end();
  CO_TRY_ASSIGN(const object::PartInfo info,
                co_await call.service.store.upload_part(std::move(part), upload));
  Response response = empty_response(200);
  response.head.headers.add("etag", "\"" + info.etag + "\"");
  for (const object::StoredChecksum& checksum : info.checksums) {
    if (checksum.algorithm != digest::ChecksumAlgorithm::kCrc32c) continue;
    response.head.headers.add("x-goog-hash", "crc32c=" + codec::to_base64(checksum.value));
  }
  co_return std::move(response);
}

ResponseTask xml_complete_parts(const Call& call) {
  CO_TRY_ASSIGN(gateway::Document list,
                co_await gateway::read_document(call.body, call.head.content_length, kPartsDocument,
                                                call.service.memory));
  object::CompleteRequest complete;
  complete.cause = call.cause;
  CO_TRY_ASSIGN(complete.parts, parse_parts(call, list.text));
  list.parsed_into(0);  // releases the parse tree's memory reservation
  CO_TRY_ASSIGN(complete.conditions, write_conditions(call));
  if (call.head.headers.find("x-goog-hash") != nullptr) {
    ExpectedHashes stated;
    CO_TRY(add_expected_hashes(call.head.headers, stated));
    // An object of parts has no MD5.
    bool is_of_object = !stated.crc32c.empty();
    if (is_of_object && complete.parts.size() > 1) {
      // If the upload has ended, complete_upload() knows whether this is a retry.
      const Result<bool> of_part = co_await is_crc32c_of_a_part(call, stated.crc32c);
      if (!of_part.ok() && of_part.error().code != Code::kNotFound) co_return of_part.error();
      is_of_object = of_part.ok() && !*of_part;
    }
    if (!is_of_object) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, "x-goog-hash");
    } else {
      complete.checksums.push_back({digest::ChecksumAlgorithm::kCrc32c, stated.crc32c, false, 0});
    }
  }
  complete.bucket = call.bucket_name;
  complete.key = call.object_name;
  complete.upload_id = call.query.get("uploadId");
  CO_TRY_ASSIGN(complete.customer_key, customer_key(call.head.headers));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.complete_upload(std::move(complete)));
  codec::XmlWriter xml("CompleteMultipartUploadResult", kXmlNamespace);
  xml.element("Location", address_of_request(call.head) + "/" + call.bucket_name + "/" +
                              codec::uri_encode(call.object_name, false));
  xml.element("Bucket", call.bucket_name).element("Key", call.object_name);
  xml.element("ETag", "\"" + info.etag + "\"");
  Response response = xml_response(xml.finish());
  response.head.headers.add("x-goog-generation", std::to_string(info.generation));
  co_return std::move(response);
}

ResponseTask xml_abort_parts(const Call& call) {
  CO_TRY(co_await call.service.store.abort_upload(call.bucket_name, call.object_name,
                                                  std::string(call.query.get("uploadId"))));
  co_return empty_response(204);
}

}  // namespace strata::gcs
