// ListParts and ListMultipartUploads.
#include <utility>

#include "common/base/error_values.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/expiration_header.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/owner_ids.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/error_variants.h"

namespace strata::s3 {

namespace {

void write_upload_checksum(codec::XmlWriter& xml, const object::UploadInfo& upload) {
  if (!upload.checksum_algorithm) return;
  xml.element("ChecksumAlgorithm", digest::checksum_name(*upload.checksum_algorithm));
  xml.element("ChecksumType", upload.checksum_full_object ? "FULL_OBJECT" : "COMPOSITE");
}

std::string_view storage_class_of(const object::UploadInfo& upload) {
  const std::string& name = upload.attributes.storage_class;
  return name.empty() ? std::string_view("STANDARD") : std::string_view(name);
}

// Refuses an upload-id-marker that is found under another key. An upload that has ended remains a
// valid marker, because clients abort uploads while they page through them.
async::Task<Status> check_upload_marker(const Call& call) {
  const std::string_view key = call.request.query().get("key-marker");
  const std::string_view id = call.request.query().get("upload-id-marker");
  if (call.service.checks != Checks::kStrict || key.empty() || id.empty()) co_return Status();
  object::ListUploadsRequest list;
  list.bucket = call.request.bucket();
  list.uploads_max = kListPageMax;
  CO_TRY_ASSIGN(const object::ListUploadsPage page,
                co_await call.service.store.list_uploads(std::move(list)));
  for (const object::UploadInfo& upload : page.uploads) {
    if (upload.upload_id == id && upload.key != key) {
      co_return invalid_argument("the upload-id-marker is not an upload of the key-marker")
          .with(error_value::kVariant, object::variant::kBadUploadMarker)
          .with(error_value::kParameter, "upload-id-marker");
    }
  }
  co_return Status();
}

// The markers are also sent on the last page, where they name its last upload.
void write_next_upload(codec::XmlWriter& xml, const object::ListUploadsPage& page,
                       const NameEncoding& encode) {
  std::string_view key = page.next_key_marker;
  std::string_view id = page.next_upload_id_marker;
  if (!page.truncated && !page.uploads.empty()) {
    key = page.uploads.back().key;
    id = page.uploads.back().upload_id;
  }
  xml.element("NextKeyMarker", encode(key)).element("NextUploadIdMarker", id);
}

}  // namespace

ResponseTask list_parts(const Call& call) {
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  CO_TRY_ASSIGN(const uint64_t parts_max,
                number_parameter(query, "max-parts", kListPageMax, kListPageMax));
  CO_TRY_ASSIGN(const uint64_t marker,
                number_parameter(query, "part-number-marker", 0, object::kPartNumberMax));
  std::string upload_id(query.get("uploadId"));
  CO_TRY_ASSIGN(
      const object::ListPartsPage page,
      co_await call.service.store.list_parts(call.request.bucket(), call.request.key(),
                                             std::move(upload_id), static_cast<uint32_t>(marker),
                                             api::entries_of_page(call.fault_plan, parts_max)));
  CO_TRY(check_key_of_upload(call, page.upload));
  api::note_page(call.fault_plan, page.parts.size());
  codec::XmlWriter xml = s3_document("ListPartsResult");
  xml.element("Bucket", call.request.bucket()).element("Key", encode(call.request.key()));
  xml.element("UploadId", page.upload.upload_id);
  OwnerIds owners(call);
  owners.write(xml, "Initiator", page.upload.extras.owner);
  owners.write(xml, "Owner", page.upload.extras.owner);
  xml.element("StorageClass", storage_class_of(page.upload));
  write_upload_checksum(xml, page.upload);
  xml.element("PartNumberMarker", marker);
  xml.element("NextPartNumberMarker", uint64_t{page.parts.empty() ? 0 : page.parts.back().number});
  xml.element("MaxParts", parts_max).element("IsTruncated", page.truncated);
  for (const object::PartInfo& part : page.parts) {
    xml.open("Part").element("PartNumber", uint64_t{part.number});
    xml.element("LastModified", listed_time(part.modified));
    xml.element("ETag", quoted_etag(part.etag)).element("Size", part.size_bytes);
    if (page.upload.checksum_algorithm) write_checksums(xml, part.checksums, false);
    xml.close();
  }
  Response response = xml_response(200, xml.finish());
  add_abort_headers(call, page.upload, response);
  co_return std::move(response);
}

ResponseTask list_multipart_uploads(const Call& call) {
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  CO_TRY_ASSIGN(const uint64_t uploads_max,
                number_parameter(query, "max-uploads", kListPageMax, kListPageMax));
  CO_TRY(co_await check_upload_marker(call));
  object::ListUploadsRequest list;
  list.bucket = call.request.bucket();
  list.prefix = query.get("prefix");
  list.delimiter = query.get("delimiter");
  list.key_marker = query.get("key-marker");
  list.upload_id_marker = query.get("upload-id-marker");
  list.uploads_max = api::entries_of_page(call.fault_plan, uploads_max);
  CO_TRY_ASSIGN(const object::ListUploadsPage page,
                co_await call.service.store.list_uploads(std::move(list)));
  api::note_page(call.fault_plan, page.uploads.size() + page.common_prefixes.size());
  codec::XmlWriter xml = s3_document("ListMultipartUploadsResult");
  xml.element("Bucket", call.request.bucket());
  xml.element("KeyMarker", encode(query.get("key-marker")));
  xml.element("UploadIdMarker",
              query.get("key-marker").empty() ? "" : query.get("upload-id-marker"));
  write_next_upload(xml, page, encode);
  if (query.has("prefix")) xml.element("Prefix", encode(query.get("prefix")));
  if (!query.get("delimiter").empty()) xml.element("Delimiter", encode(query.get("delimiter")));
  if (encode.is_url()) xml.element("EncodingType", "url");
  xml.element("MaxUploads", uploads_max).element("IsTruncated", page.truncated);
  OwnerIds owners(call);
  for (const object::UploadInfo& upload : page.uploads) {
    xml.open("Upload").element("Key", encode(upload.key));
    xml.element("UploadId", upload.upload_id);
    owners.write(xml, "Initiator", upload.extras.owner);
    owners.write(xml, "Owner", upload.extras.owner);
    xml.element("StorageClass", storage_class_of(upload));
    xml.element("Initiated", listed_time(upload.started));
    write_upload_checksum(xml, upload);
    xml.close();
  }
  for (const std::string& prefix : page.common_prefixes) {
    xml.open("CommonPrefixes").element("Prefix", encode(prefix)).close();
  }
  co_return xml_response(200, xml.finish());
}

}  // namespace strata::s3
