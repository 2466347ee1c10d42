// The XML API's listings of a bucket's multipart uploads, and of one upload's parts.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/xml.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/xml/xml_headers.h"
#include "objstore/api/shared/listing_faults.h"

namespace strata::gcs {

namespace {

// The parameter's value, or `most` if that is less or the parameter is missing.
Result<uint64_t> number_up_to(const Call& call, std::string_view parameter, uint64_t most) {
  TRY_ASSIGN(const std::optional<uint64_t> asked, call.query.number(parameter));
  return std::min(asked.value_or(most), most);
}

}  // namespace

ResponseTask xml_list_uploads(const Call& call) {
  CO_TRY_ASSIGN(const uint64_t most, number_up_to(call, "max-uploads", object::kListKeysMax));
  object::ListUploadsRequest list;
  list.bucket = call.bucket_name;
  list.prefix = call.query.get("prefix");
  list.delimiter = call.query.get("delimiter");
  list.key_marker = call.query.get("key-marker");
  list.upload_id_marker = call.query.get("upload-id-marker");
  list.uploads_max = api::entries_of_page(call.fault_plan, most);
  CO_TRY_ASSIGN(const object::ListUploadsPage page, co_await call.service.store.list_uploads(list));
  api::note_page(call.fault_plan, page.uploads.size() + page.common_prefixes.size());

  codec::XmlWriter xml("ListMultipartUploadsResult", kXmlNamespace);
  xml.element("Bucket", call.bucket_name).element("Prefix", listed_name(call, list.prefix));
  xml.element("KeyMarker", listed_name(call, list.key_marker));
  xml.element("UploadIdMarker", list.upload_id_marker);
  xml.element("NextKeyMarker", listed_name(call, page.next_key_marker));
  xml.element("NextUploadIdMarker", page.next_upload_id_marker);
  if (!list.delimiter.empty()) xml.element("Delimiter", listed_name(call, list.delimiter));
  if (encodes_names(call)) xml.element("EncodingType", "url");
  xml.element("MaxUploads", most).element("IsTruncated", page.truncated);
  for (const object::UploadInfo& upload : page.uploads) {
    xml.open("Upload").element("Key", listed_name(call, upload.key));
    xml.element("UploadId", upload.upload_id);
    xml.element("StorageClass", google_class(upload.attributes.storage_class));
    xml.element("Initiated", codec::format_iso8601(upload.started)).close();
  }
  for (const std::string& prefix : page.common_prefixes) {
    xml.open("CommonPrefixes").element("Prefix", listed_name(call, prefix)).close();
  }
  co_return xml_response(xml.finish());
}

ResponseTask xml_list_parts(const Call& call) {
  CO_TRY_ASSIGN(const uint64_t most, number_up_to(call, "max-parts", object::kListKeysMax));
  CO_TRY_ASSIGN(const std::optional<uint64_t> marker, call.query.number("part-number-marker"));
  const uint64_t after = std::min<uint64_t>(marker.value_or(0), object::kPartNumberMax);
  std::string upload_id(call.query.get("uploadId"));
  CO_TRY_ASSIGN(const object::ListPartsPage page,
                co_await call.service.store.list_parts(
                    call.bucket_name, call.object_name, std::move(upload_id),
                    static_cast<uint32_t>(after), api::entries_of_page(call.fault_plan, most)));
  api::note_page(call.fault_plan, page.parts.size());

  codec::XmlWriter xml("ListPartsResult", kXmlNamespace);
  xml.element("Bucket", call.bucket_name).element("Key", call.object_name);
  xml.element("UploadId", page.upload.upload_id);
  xml.element("StorageClass", google_class(page.upload.attributes.storage_class));
  xml.element("PartNumberMarker", after);
  xml.element("NextPartNumberMarker", uint64_t{page.next_part_number});
  xml.element("MaxParts", most).element("IsTruncated", page.truncated);
  for (const object::PartInfo& part : page.parts) {
    xml.open("Part").element("PartNumber", uint64_t{part.number});
    xml.element("LastModified", codec::format_iso8601(part.modified));
    xml.element("ETag", "\"" + part.etag + "\"").element("Size", part.size_bytes).close();
  }
  co_return xml_response(xml.finish());
}

}  // namespace strata::gcs
