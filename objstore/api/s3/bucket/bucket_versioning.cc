// GetBucketVersioning, PutBucketVersioning and ListObjectVersions.
#include <utility>

#include "common/base/error_values.h"
#include "objstore/api/s3/call/listed_metadata.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/owner_ids.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/restore_status.h"
#include "objstore/api/s3/call/xml_configurations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"
#include "objstore/api/shared/listing_faults.h"

namespace strata::s3 {

namespace {

void write_version(codec::XmlWriter& xml, const Call& call, const object::ListedVersion& version,
                   const NameEncoding& encode, OwnerIds& owners, const RestoreStatus& restores) {
  const object::ObjectInfo& info = version.info;
  xml.open(info.delete_marker ? "DeleteMarker" : "Version");
  xml.element("Key", encode(info.key)).element("VersionId", info.version_id);
  xml.element("IsLatest", version.latest);
  xml.element("LastModified", listed_time(info.modified));
  if (!info.delete_marker) {
    xml.element("ETag", quoted_etag(info.etag));
    write_checksum_kinds(xml, info.checksums);
    xml.element("Size", info.size_bytes);
    const std::string& storage_class = info.attributes.storage_class;
    xml.element("StorageClass", storage_class.empty() ? "STANDARD" : storage_class);
    restores.write(xml, info.attributes, info.extras);
    if (asks_for_metadata(call)) write_listed_metadata(xml, call, info);
  } else if (call.service.checks == Checks::kLenient) {
    xml.element("StorageClass", "STANDARD");  // a column of `mc ls`
  }
  owners.write(xml, "Owner", info.extras.owner);
  xml.close();
}

}  // namespace

ResponseTask get_bucket_versioning(const Call& call) {
  codec::XmlWriter xml = s3_document("VersioningConfiguration");
  const object::Versioning versioning = object::versioning_of(call.bucket);
  if (versioning != object::Versioning::kNever) {
    xml.element("Status", object::versioning_document(versioning));
  }
  co_return xml_response(200, xml.finish());
}

ResponseTask put_bucket_versioning(const Call& call) {
  CO_TRY_ASSIGN(const object::Versioning versioning, co_await read_parsed(call, parse_versioning));
  CO_TRY(co_await call.service.store.set_versioning(call.request.bucket(), versioning));
  co_return empty_response(200);
}

ResponseTask list_object_versions(const Call& call) {
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  CO_TRY_ASSIGN(const uint64_t keys_max,
                number_parameter(query, "max-keys", kListPageMax, kListPageMax));
  object::ListVersionsRequest list;
  list.bucket = call.request.bucket();
  list.prefix = query.get("prefix");
  list.delimiter = query.get("delimiter");
  list.key_marker = query.get("key-marker");
  list.version_id_marker = query.get("version-id-marker");
  list.versions_max = static_cast<size_t>(keys_max);
  if (query.has("version-id-marker") && list.version_id_marker.empty()) {
    co_return invalid_argument("A version-id marker cannot be empty.")
        .with(error_value::kParameter, "version-id-marker");
  }
  CO_TRY_ASSIGN(const object::ListVersionsPage page,
                co_await api::list_page(call.fault_plan, call.service.store, std::move(list)));

  codec::XmlWriter xml = s3_document("ListVersionsResult");
  xml.element("Name", call.request.bucket()).element("Prefix", encode(query.get("prefix")));
  xml.element("KeyMarker", encode(query.get("key-marker")));
  xml.element("VersionIdMarker", query.get("version-id-marker"));
  if (page.truncated) {
    xml.element("NextKeyMarker", encode(page.next_key_marker));
    if (!page.next_version_id_marker.empty()) {
      xml.element("NextVersionIdMarker", page.next_version_id_marker);
    }
  }
  xml.element("MaxKeys", keys_max);
  if (!query.get("delimiter").empty()) xml.element("Delimiter", encode(query.get("delimiter")));
  if (encode.is_url()) xml.element("EncodingType", "url");
  xml.element("IsTruncated", page.truncated);
  OwnerIds owners(call);
  CO_TRY_ASSIGN(const RestoreStatus restores, RestoreStatus::asked_by(call));
  for (const object::ListedVersion& version : page.versions) {
    write_version(xml, call, version, encode, owners, restores);
  }
  for (const std::string& prefix : page.common_prefixes) {
    xml.open("CommonPrefixes").element("Prefix", encode(prefix)).close();
  }
  co_return xml_response(200, xml.finish());
}

}  // namespace strata::s3
