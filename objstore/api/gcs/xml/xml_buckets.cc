// The XML API's operations on buckets, including bucket and object listings.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "common/gateway/ignored.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/gcs/call/bucket_project.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/xml_headers.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/record_format.h"

namespace strata::gcs {

namespace {

constexpr uint64_t kXmlEntryBytes = 2 * kKiB;
// Google's listings have this namespace, and its multipart uploads S3's.
constexpr std::string_view kListingNamespace = "http://doc.s3.amazonaws.com/2006-03-01";

void write_listed(const Call& call, codec::XmlWriter& xml, const object::ObjectInfo& info) {
  xml.open("Contents").element("Key", listed_name(call, info.key));
  xml.element("Generation", info.generation);
  xml.element("MetaGeneration", info.metageneration);
  xml.element("LastModified", codec::format_iso8601(info.modified));
  xml.element("ETag", "\"" + info.etag + "\"").element("Size", info.size_bytes);
  xml.element("StorageClass", google_class(info.attributes.storage_class));
  if (ascii_iequals(call.query.get("fetch-owner"), "true")) {
    const bool of_writer = !info.extras.owner.empty() && call.rules.access->acls_count();
    const std::string& owner = of_writer ? info.extras.owner : call.rules.owner;
    xml.open("Owner").element("ID", call.service.directory.canonical_id(owner)).close();
  }
  xml.close();
}

}  // namespace

ResponseTask xml_list_buckets(const Call& call) {
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> all,
                co_await call.service.store.list_buckets());
  const std::string owner = call.service.owner_in_record(call.caller.account);
  codec::XmlWriter xml("ListAllMyBucketsResult", kListingNamespace);
  xml.open("Buckets");
  for (const object::BucketInfo& bucket : all) {
    if (bucket.owner != owner) continue;
    note_other_project(call, bucket);
    xml.open("Bucket").element("Name", bucket.name);
    xml.element("CreationDate", codec::format_iso8601(bucket.created)).close();
  }
  co_return xml_response(xml.finish());
}

ResponseTask xml_list_objects(const Call& call) {
  const bool version_2 = call.query.get("list-type") == "2";
  object::ListRequest request;
  request.bucket = call.bucket_name;
  request.prefix = call.query.get("prefix");
  request.delimiter = call.query.get("delimiter");
  const std::string_view token = call.query.get("continuation-token");
  request.after = call.query.get(version_2 ? "start-after" : "marker");
  const std::string_view of_other_version = version_2 ? "marker" : "start-after";
  if (!call.query.get(of_other_version).empty()) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, of_other_version);
  }
  if (!token.empty()) {
    const std::optional<std::string> after = codec::from_base64(token);
    if (!after) co_return invalid("The continuation-token is none of this server.");
    request.after = *after;
  }
  CO_TRY_ASSIGN(const std::optional<uint64_t> most, call.query.number("max-keys"));
  request.keys_max = std::min<uint64_t>(most.value_or(object::kListKeysMax), object::kListKeysMax);
  CO_TRY_ASSIGN(MemoryLease memory, co_await async::take_memory(call.service.memory,
                                                                request.keys_max * kXmlEntryBytes));
  codec::XmlWriter xml("ListBucketResult", kListingNamespace);
  xml.element("Name", call.bucket_name).element("Prefix", listed_name(call, request.prefix));
  if (encodes_names(call)) xml.element("EncodingType", "url");
  if (!request.delimiter.empty()) xml.element("Delimiter", listed_name(call, request.delimiter));
  xml.element("MaxKeys", static_cast<uint64_t>(request.keys_max));
  CO_TRY_ASSIGN(const object::ListPage page,
                co_await api::list_page(call.fault_plan, call.service.store, std::move(request)));
  xml.element("IsTruncated", page.truncated);
  if (version_2) {
    const uint64_t count = page.objects.size() + page.common_prefixes.size();
    xml.element("KeyCount", count);
    if (page.truncated) xml.element("NextContinuationToken", codec::to_base64(page.next));
  } else if (page.truncated) {
    xml.element("NextMarker", listed_name(call, page.next));
  }
  for (const object::ListedObject& listed : page.objects) {
    CO_TRY_ASSIGN(object::ObjectRecord record,
                  object::decode_object(listed.record, object::ObjectDepth::kSummary));
    write_listed(call, xml, record.take_info(std::string(listed.key)));
  }
  for (const std::string& prefix : page.common_prefixes) {
    xml.open("CommonPrefixes").element("Prefix", listed_name(call, prefix)).close();
  }
  Response response = xml_response(xml.finish());
  response.memory = std::move(memory);
  co_return std::move(response);
}

ResponseTask xml_head_bucket(const Call& /*call*/) {
  co_return empty_response(200);
}

ResponseTask xml_delete_bucket(const Call& call) {
  CO_TRY(co_await call.service.store.delete_bucket(call.bucket_name,
                                                   object::ObjectStore::Markers::kRemove));
  co_return empty_response(204);
}

}  // namespace strata::gcs
