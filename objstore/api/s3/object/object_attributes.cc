// GetObjectAttributes.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/conditions.h"

namespace strata::s3 {

namespace {

struct Wanted {
  bool etag = false;
  bool checksum = false;
  bool parts = false;
  bool storage_class = false;
  bool size = false;
};

Error bad_attributes() {
  return invalid_argument(
      "x-amz-object-attributes must name at least one of ETag, Checksum, ObjectParts, "
      "StorageClass and ObjectSize.");
}

// Null for an unknown name.
bool* flag_of(Wanted& wanted, std::string_view name) {
  if (name == "ETag") return &wanted.etag;
  if (name == "Checksum") return &wanted.checksum;
  if (name == "ObjectParts") return &wanted.parts;
  if (name == "StorageClass") return &wanted.storage_class;
  return name == "ObjectSize" ? &wanted.size : nullptr;
}

Result<Wanted> parse_wanted(const http::Headers& headers) {
  constexpr size_t kListBytesMax = 256;
  Wanted wanted;
  size_t names = 0;
  for (const auto& [name, value] : headers.all()) {
    if (name != "x-amz-object-attributes") continue;
    if (value.size() > kListBytesMax) return bad_attributes();
    std::string_view list = value;
    while (!list.empty()) {
      bool* const flag = flag_of(wanted, trim(take_until(list, ',')));
      if (flag == nullptr) return bad_attributes();
      *flag = true;
      ++names;
    }
  }
  if (names == 0) return bad_attributes();
  return wanted;
}

Result<uint64_t> number_header(const http::Headers& headers, std::string_view name,
                               uint64_t otherwise, uint64_t highest) {
  const std::string* text = headers.find(name);
  if (text == nullptr) return otherwise;
  const auto number = parse_u64(trim(*text));
  if (!number) {
    return invalid_argument("The value of " + std::string(name) + " must be a number.");
  }
  return std::min(*number, highest);
}

// As on S3, individual parts are listed only if the object has a composite checksum.
void write_parts(codec::XmlWriter& xml, const object::ObjectPartsPage& page,
                 const object::ObjectPartsRequest& asked) {
  if (page.info.parts == 0) return;
  xml.open("ObjectParts").element("PartsCount", uint64_t{page.info.parts});
  const bool each = !page.info.checksums.empty() && page.info.checksums.front().composite;
  if (each) {
    xml.element("PartNumberMarker", uint64_t{asked.after_number});
    xml.element("NextPartNumberMarker", uint64_t{page.next_part_number});
    xml.element("MaxParts", uint64_t{asked.parts_max});
    xml.element("IsTruncated", page.truncated);
  }
  for (const object::ObjectPart& part : page.parts) {
    if (!each || !part.checksum) continue;
    xml.open("Part").element("PartNumber", uint64_t{part.number}).element("Size", part.size_bytes);
    write_checksums(xml, {*part.checksum}, false);
    xml.close();
  }
  xml.close();
}

std::string document_of(const object::ObjectPartsPage& page, const Wanted& wanted,
                        const object::ObjectPartsRequest& asked) {
  const object::ObjectInfo& info = page.info;
  codec::XmlWriter xml = s3_document("GetObjectAttributesResponse");
  if (wanted.etag) xml.element("ETag", info.etag);
  if (wanted.checksum && !info.checksums.empty()) {
    xml.open("Checksum");
    // Only in this response does S3 omit the checksum's part count suffix.
    std::vector<object::StoredChecksum> plain = info.checksums;
    for (object::StoredChecksum& checksum : plain) checksum.composite = false;
    write_checksums(xml, plain, false);
    xml.element("ChecksumType", checksum_type(info.checksums.front().composite));
    xml.close();
  }
  if (wanted.parts) write_parts(xml, page, asked);
  if (wanted.storage_class) {
    const std::string& name = info.attributes.storage_class;
    xml.element("StorageClass", name.empty() ? "STANDARD" : name);
  }
  if (wanted.size) xml.element("ObjectSize", info.size_bytes);
  return xml.finish();
}

// Applies the request's conditions. kPreconditionFailed if they call for a 412.
Result<bool> is_not_modified(const Call& call, const object::ObjectInfo& info) {
  TRY_ASSIGN(object::Conditions conditions, read_conditions(call.request.headers()));
  ignore_future_date(conditions, call.service.clock);
  const Status holds =
      object::check_read_conditions(conditions, {info.etag, info.modified, info.size_bytes});
  if (!holds.ok() && holds.error().code != Code::kNotModified) return holds.error();
  return !holds.ok();
}

}  // namespace

ResponseTask get_object_attributes(const Call& call) {
  const http::Headers& headers = call.request.headers();
  CO_TRY_ASSIGN(const Wanted wanted, parse_wanted(headers));
  object::ObjectPartsRequest parts;
  CO_TRY_ASSIGN(parts.name, named_version(call.request));
  CO_TRY_ASSIGN(parts.parts_max,
                number_header(headers, "x-amz-max-parts", kListPageMax, kListPageMax));
  CO_TRY_ASSIGN(const uint64_t after,
                number_header(headers, "x-amz-part-number-marker", 0, object::kPartNumberMax));
  parts.after_number = static_cast<uint32_t>(after);
  CO_TRY_ASSIGN(parts.customer_key, customer_key(headers, KeyOf::kRead));
  const object::ObjectPartsRequest asked = parts;
  const Result<object::ObjectPartsPage> page =
      co_await call.service.store.object_parts(std::move(parts));
  if (!page.ok()) {
    Error error = page.error();
    object::VersionName name = asked.name;
    Result<Response> missing = co_await explain_missing(call, std::move(name), std::move(error));
    co_return std::move(missing);
  }
  CO_TRY_ASSIGN(const bool unchanged, is_not_modified(call, page->info));
  Response response =
      unchanged ? empty_response(304) : xml_response(200, document_of(*page, wanted, asked));
  response.head.headers.add("last-modified", codec::format_http_date(page->info.modified));
  add_version_header(call.bucket, page->info.version_id, "x-amz-version-id", response);
  co_return std::move(response);
}

}  // namespace strata::s3
