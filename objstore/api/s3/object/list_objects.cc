// ListObjects and ListObjectsV2, which format the same listing differently.
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/api/s3/call/listed_metadata.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/owner_ids.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/restore_status.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/record_format.h"

namespace strata::s3 {

namespace {

// Typical XML size of an entry with a short key.
constexpr size_t kEntryBytesLikely = 384;

// Writes a page's entries, reusing its buffers, since a page has up to a thousand.
class EntryWriter {
 public:
  // owners: null where the response does not name them. All of it outlives this.
  EntryWriter(codec::XmlWriter& xml, const NameEncoding& encode, OwnerIds* owners,
              RestoreStatus restores)
      : xml_(xml), encode_(encode), owners_(owners), restores_(restores) {}

  Status write(const Call& call, const object::ListPage& page) {
    xml_.expect(kEntryBytesLikely * (page.objects.size() + page.common_prefixes.size()));
    const bool with_metadata = asks_for_metadata(call);
    for (const object::ListedObject& listed : page.objects) {
      xml_.open("Contents");
      write(listed);
      if (with_metadata) {
        TRY_ASSIGN(object::ObjectRecord record, object::decode_object(listed.record));
        write_listed_metadata(xml_, call, record.take_info(std::string(listed.key)));
      }
      xml_.close();
    }
    for (const std::string& prefix : page.common_prefixes) {
      xml_.open("CommonPrefixes");
      encode_.write(xml_, "Prefix", prefix);
      xml_.close();
    }
    return {};
  }

 private:
  void write(const object::ListedObject& object) {
    encode_.write(xml_, "Key", object.key);
    // In whole seconds: see listed_time().
    const auto second = std::chrono::floor<std::chrono::seconds>(object.modified);
    if (time_text_.empty() || second != second_) {
      second_ = second;
      time_text_.clear();
      codec::append_iso8601(time_text_, second);
    }
    xml_.element("LastModified", time_text_);
    text_.assign(1, '"').append(object.etag).push_back('"');
    xml_.element("ETag", text_);
    const auto algorithms = object.checksums.algorithms();
    for (const digest::ChecksumAlgorithm algorithm : algorithms) {
      xml_.element("ChecksumAlgorithm", digest::checksum_name(algorithm));
    }
    if (!algorithms.empty()) {
      xml_.element("ChecksumType", checksum_type(object.checksums.composite()));
    }
    xml_.element("Size", object.size_bytes);
    if (owners_ != nullptr) owners_->write(xml_, "Owner", object.owner);
    xml_.element("StorageClass", object.storage_class.empty() ? "STANDARD" : object.storage_class);
    restores_.write(xml_, object);
  }

  codec::XmlWriter& xml_;
  const NameEncoding& encode_;
  OwnerIds* const owners_;
  const RestoreStatus restores_;
  std::string text_;
  std::chrono::sys_seconds second_{};  // of the last entry
  std::string time_text_;              // of that second
};

// Writes the request parameters that both ListObjects versions echo.
void write_request(codec::XmlWriter& xml, const VerifiedRequest& request,
                   const NameEncoding& encode, uint64_t keys_max, bool truncated) {
  const Query& query = request.query();
  xml.element("Name", request.bucket());
  xml.element("Prefix", encode(query.get("prefix")));
  if (!query.get("delimiter").empty()) xml.element("Delimiter", encode(query.get("delimiter")));
  xml.element("MaxKeys", keys_max);
  if (encode.is_url()) xml.element("EncodingType", "url");
  xml.element("IsTruncated", truncated);
}

Response listing_response(const Call& call, codec::XmlWriter& xml) {
  Response response = xml_response(200, xml.finish());
  response.head.headers.add("x-amz-bucket-region", call.service.region_of(call.bucket));
  return response;
}

object::ListRequest list_request(const VerifiedRequest& request, uint64_t keys_max) {
  object::ListRequest list;
  list.bucket = request.bucket();
  list.prefix = request.query().get("prefix");
  list.delimiter = request.query().get("delimiter");
  list.keys_max = static_cast<size_t>(keys_max);
  return list;
}

// The common prefix that start-after lies in, if keys behind start-after are rolled up into it:
// unlike a marker, start-after is a key, and does not end the prefix that it is in. Else "". The
// store outlives the task.
async::Task<Result<std::string>> prefix_begun(object::ObjectStore& store,
                                              object::ListRequest list) {
  if (list.delimiter.empty() || !list.after.starts_with(list.prefix)) co_return std::string();
  const size_t found = list.after.find(list.delimiter, list.prefix.size());
  if (found == std::string::npos) co_return std::string();
  std::string begun = list.after.substr(0, found + list.delimiter.size());
  list.prefix = begun;
  list.delimiter.clear();
  list.keys_max = 1;
  CO_TRY_ASSIGN(const object::ListPage rest, co_await store.list(std::move(list)));
  co_return rest.objects.empty() ? std::string() : std::move(begun);
}

// A page that begins with the common prefix `begun`, if there is one. The call outlives the task.
async::Task<Result<object::ListPage>> list_after(const Call& call, object::ListRequest list,
                                                 std::string begun) {
  const bool alone = !begun.empty() && list.keys_max == 1;
  if (!begun.empty() && !alone) --list.keys_max;
  gateway::FaultPlan* const fault_plan = alone ? nullptr : call.fault_plan;
  CO_TRY_ASSIGN(object::ListPage page,
                co_await api::list_page(fault_plan, call.service.store, std::move(list)));
  if (begun.empty()) co_return std::move(page);
  if (alone) {
    object::ListPage first;
    first.truncated = !page.objects.empty() || !page.common_prefixes.empty();
    first.next = begun;
    page = std::move(first);
  }
  page.common_prefixes.insert(page.common_prefixes.begin(), std::move(begun));
  co_return std::move(page);
}

}  // namespace

ResponseTask list_objects(const Call& call) {
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  CO_TRY_ASSIGN(const uint64_t keys_max,
                number_parameter(query, "max-keys", kListPageMax, kListPageMax));
  object::ListRequest list = list_request(call.request, keys_max);
  list.after = query.get("marker");
  CO_TRY_ASSIGN(const object::ListPage page,
                co_await api::list_page(call.fault_plan, call.service.store, std::move(list)));

  codec::XmlWriter xml = s3_document("ListBucketResult");
  write_request(xml, call.request, encode, keys_max, page.truncated);
  xml.element("Marker", encode(query.get("marker")));
  // Without a delimiter the next marker is the last key, and S3 leaves it to the client.
  if (page.truncated && (!query.get("delimiter").empty() || page.objects.empty())) {
    xml.element("NextMarker", encode(page.next));
  }
  OwnerIds owners(call);
  CO_TRY_ASSIGN(const RestoreStatus restores, RestoreStatus::asked_by(call));
  CO_TRY(EntryWriter(xml, encode, &owners, restores).write(call, page));
  co_return listing_response(call, xml);
}

ResponseTask list_objects_v2(const Call& call) {
  const Query& query = call.request.query();
  CO_TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  CO_TRY_ASSIGN(const uint64_t keys_max,
                number_parameter(query, "max-keys", kListPageMax, kListPageMax));
  object::ListRequest list = list_request(call.request, keys_max);
  list.after = query.get("start-after");
  const std::string* token = query.find("continuation-token");
  std::string begun;
  if (token != nullptr) {
    CO_TRY_ASSIGN(list.after, decode_token(*token));
  } else if (keys_max > 0) {
    object::ListRequest same = list;
    CO_TRY_ASSIGN(begun, co_await prefix_begun(call.service.store, std::move(same)));
  }
  CO_TRY_ASSIGN(const object::ListPage page,
                co_await list_after(call, std::move(list), std::move(begun)));

  codec::XmlWriter xml = s3_document("ListBucketResult");
  write_request(xml, call.request, encode, keys_max, page.truncated);
  xml.element("KeyCount", uint64_t{page.objects.size() + page.common_prefixes.size()});
  if (token != nullptr) xml.element("ContinuationToken", *token);
  if (page.truncated) xml.element("NextContinuationToken", encode_token(page.next));
  // Ceph and MinIO repeat it beside a token; AWS does not.
  if (query.has("start-after") && (token == nullptr || !call.service.exact_responses)) {
    xml.element("StartAfter", encode(query.get("start-after")));
  }
  const bool with_owner = ascii_iequals(query.get("fetch-owner"), "true");
  OwnerIds owners(call);
  CO_TRY_ASSIGN(const RestoreStatus restores, RestoreStatus::asked_by(call));
  CO_TRY(EntryWriter(xml, encode, with_owner ? &owners : nullptr, restores).write(call, page));
  co_return listing_response(call, xml);
}

}  // namespace strata::s3
