// Find Blobs by Tags, in a container or in all of the account.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/tags_xml.h"
#include "objstore/api/azure/container/listing.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/azure/request/tag_query.h"
#include "objstore/object/records/record_format.h"

namespace strata::azure {

namespace {

// A search scans every blob. A request stops after this many and returns a continuation marker.
constexpr size_t kScannedMax = 100'000;

struct Search {
  const Call& call;
  const TagQuery& query;
  size_t most;
  codec::XmlWriter& xml;
  size_t found = 0;
  size_t scanned = 0;
  std::string next{};  // where the next page begins

  [[nodiscard]] bool full() const noexcept { return found >= most || scanned >= kScannedMax; }

  Status examine(const bucket_config::BucketRules& rules, const object::ListedObject& listed) {
    TRY_ASSIGN(const object::ObjectRecord record,
               object::decode_object(listed.record, object::ObjectDepth::kSummary));
    ++scanned;
    if (record.extras.tags.empty() || !query.holds(record.extras.tags)) return {};
    const api::AccessQuery read{rules, "s3:GetObjectTagging", listed.key};
    if (!api::require_of(requester_of(call), read, &record.extras).ok()) return {};
    ++found;
    xml.open("Blob");
    write_name(xml, listed.key);
    xml.element("ContainerName", container_of_bucket(rules.name)).open("Tags");
    // Return only the tags that the expression names.
    object::Tags named = record.extras.tags;
    std::erase_if(
        named, [this](const auto& tag) { return std::ranges::count(query.names, tag.first) == 0; });
    write_tag_set(xml, named);
    xml.close().close();
    return {};
  }

  async::Task<Status> in_bucket(const bucket_config::BucketRules& rules, std::string after) {
    const std::string& bucket = rules.name;
    while (!full()) {
      object::ListRequest list;
      list.bucket = bucket;
      list.after = std::move(after);
      list.keys_max = std::min(object::kListKeysMax, most - found);
      CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(std::move(list)));
      for (const object::ListedObject& listed : page.objects) CO_TRY(examine(rules, listed));
      if (!page.truncated) co_return Status();
      after = page.next;
      if (full()) next.assign(bucket).append(1, '\0').append(after);
    }
    co_return Status();
  }
};

}  // namespace

ResponseTask find_blobs_by_tags(const Call& call) {
  const std::string_view where = call.query.get("where");
  if (where.empty()) co_return refuse(code::kMissingQuery);
  CO_TRY_ASSIGN(const TagQuery query, parse_tag_search(where));
  CO_TRY_ASSIGN(const size_t most, parse_max_results(call.query));
  const std::optional<std::string> marker = codec::from_base64(call.query.get("marker"));
  if (!marker) co_return bad_parameter("marker");
  const size_t end = std::min(marker->find('\0'), marker->size());
  const std::string first = marker->substr(0, end);
  std::string after = marker->substr(std::min(end + 1, marker->size()));
  codec::XmlWriter xml("EnumerationResults", "");
  xml.attribute("ServiceEndpoint", address_of_account(call) + "/");
  xml.element("Where", where).open("Blobs");
  Search search{call, query, most, xml};
  const std::string owner = call.service.owner_in_record(call.identity.caller.account);
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
                co_await call.service.store.list_buckets());
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.name < first) continue;
    if (call.bucket.name.empty() ? bucket.owner != owner : bucket.name != call.bucket.name)
      continue;
    if (!query.container.empty() && bucket_of_container(query.container) != bucket.name) continue;
    CO_TRY_ASSIGN(const bucket_config::BucketRules rules, call.service.rules->rules_of(bucket));
    if (!api::require_of(requester_of(call), {rules, "s3:ListBucket"}, nullptr).ok()) continue;
    if (search.full()) {
      if (search.next.empty()) search.next = bucket.name + '\0';
      break;
    }
    std::string from = bucket.name == first ? after : std::string();
    CO_TRY(co_await search.in_bucket(rules, std::move(from)));
  }
  xml.close().element("NextMarker", codec::to_base64(search.next));
  co_return xml_response(xml.finish());
}

}  // namespace strata::azure
