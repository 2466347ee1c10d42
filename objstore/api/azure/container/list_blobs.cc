// List Blobs, by prefix and in pages; optionally with snapshots, versions, deleted blobs and
// uncommitted blobs.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/container/listing.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/listing_faults.h"
#include "objstore/object/records/record_format.h"
#include "objstore/object/records/row_keys.h"

namespace strata::azure {

namespace {

constexpr uint64_t kEntryBytes = 2048;  // in a response

// Everything listed under one name, merged from the store's separate listings.
struct Entry {
  std::string name;
  bool prefix = false;
  std::vector<object::ObjectInfo> snapshots{};  // the oldest first
  std::optional<object::ObjectInfo> blob{};
  std::vector<object::ListedVersion> versions{};
  std::vector<object::ObjectInfo> deleted{};
  bool only_blocks = false;
};

struct Listing {
  const Call& call;
  const std::string prefix;
  const std::string delimiter;
  std::vector<Entry> entries{};
  std::string next{};  // the marker of the next page; empty: there is none

  async::Task<Status> add_current(std::string after, size_t most);
  async::Task<Status> add_versions(const std::string& after, size_t most);
  async::Task<Status> add_deleted(const std::string& after, size_t most);
  async::Task<Status> add_uncommitted(const std::string& after, size_t most);
  // Merges in another listing. others_next: its next marker, if it was truncated.
  void merge(std::vector<Entry> others, const std::string& others_next);
};

async::Task<Status> Listing::add_current(std::string after, size_t most) {
  const bool snapshots = includes(call.query, "snapshots");
  while (entries.size() < most) {
    object::ListRequest list;
    list.bucket = call.bucket.name;
    list.prefix = prefix;
    list.delimiter = delimiter;
    list.after = std::move(after);
    list.keys_max = std::min(most - entries.size(), object::kListKeysMax);
    CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(std::move(list)));
    const size_t first = entries.size();
    for (const object::ListedObject& listed : page.objects) {
      CO_TRY_ASSIGN(object::ObjectRecord record,
                    object::decode_object(listed.record, object::ObjectDepth::kSummary));
      Entry& entry = entries.emplace_back();
      entry.name = listed.key;
      entry.blob = record.take_info(entry.name);
      if (snapshots && entry.blob->snapshots) {
        CO_TRY_ASSIGN(entry.snapshots,
                      co_await call.service.composed.snapshots(call.bucket.name, entry.name));
      }
    }
    for (const std::string& common : page.common_prefixes) entries.push_back({common, true});
    std::sort(entries.begin() + static_cast<ptrdiff_t>(first), entries.end(),
              [](const Entry& a, const Entry& b) { return a.name < b.name; });
    next = page.truncated ? page.next : std::string();
    if (!page.truncated) break;
    after = page.next;
  }
  co_return Status();
}

async::Task<Status> Listing::add_versions(const std::string& after, size_t most) {
  object::ListVersionsRequest list;
  list.bucket = call.bucket.name;
  list.prefix = prefix;
  list.delimiter = delimiter;
  list.key_marker = after;
  list.versions_max = std::min(most, object::kListKeysMax);
  CO_TRY_ASSIGN(object::ListVersionsPage page,
                co_await call.service.store.list_versions(std::move(list)));
  std::vector<Entry> found;
  for (object::ListedVersion& version : page.versions) {
    if (found.empty() || found.back().name != version.info.key) {
      found.push_back({version.info.key});
    }
    if (!version.info.delete_marker) found.back().versions.push_back(std::move(version));
  }
  std::string stop;
  if (page.truncated) {
    // The last name may have more versions: defer it to the next page, unless it is the only one.
    if (!page.next_version_id_marker.empty() && found.size() > 1) found.pop_back();
    stop = found.empty() ? page.next_key_marker : found.back().name;
  }
  for (const std::string& common : page.common_prefixes) found.push_back({common, true});
  merge(std::move(found), stop);
  co_return Status();
}

async::Task<Status> Listing::add_deleted(const std::string& after, size_t most) {
  object::ListSoftDeletedRequest list;
  list.bucket = call.bucket.name;
  list.prefix = prefix;
  list.delimiter = delimiter;
  list.after_key = after;
  list.versions_max = std::min(most, object::kListKeysMax);
  CO_TRY_ASSIGN(object::ListSoftDeletedPage page,
                co_await call.service.store.list_soft_deleted(std::move(list)));
  std::vector<Entry> found;
  for (object::ObjectInfo& info : page.versions) {
    if (found.empty() || found.back().name != info.key) found.push_back({info.key});
    // If a name was deleted several times, list only the latest: Undelete restores that one.
    if (found.back().deleted.empty()) found.back().deleted.push_back(std::move(info));
  }
  for (const std::string& common : page.common_prefixes) found.push_back({common, true});
  merge(std::move(found), page.truncated ? page.next_key : std::string());
  co_return Status();
}

async::Task<Status> Listing::add_uncommitted(const std::string& after, size_t most) {
  object::ListUploadsRequest list;
  list.bucket = call.bucket.name;
  list.prefix = prefix;
  list.delimiter = delimiter;
  list.key_marker = after;
  list.uploads_max = std::min(most, object::kListKeysMax);
  CO_TRY_ASSIGN(object::ListUploadsPage page,
                co_await call.service.store.list_uploads(std::move(list)));
  const std::string blocks = object::UploadId::of_blocks().to_text();
  std::vector<Entry> found;
  for (object::UploadInfo& upload : page.uploads) {
    if (upload.upload_id != blocks) continue;
    found.push_back({std::move(upload.key)});
    found.back().only_blocks = true;
  }
  for (const std::string& common : page.common_prefixes) found.push_back({common, true});
  merge(std::move(found), page.truncated ? page.next_key_marker : std::string());
  co_return Status();
}

void Listing::merge(std::vector<Entry> others, const std::string& others_next) {
  for (Entry& other : others) {
    const auto position = std::ranges::lower_bound(entries, other.name, {}, &Entry::name);
    if (position == entries.end() || position->name != other.name) {
      entries.insert(position, std::move(other));
      continue;
    }
    position->only_blocks = other.only_blocks && !position->blob;
    if (!other.versions.empty()) position->versions = std::move(other.versions);
    if (!other.deleted.empty()) position->deleted = std::move(other.deleted);
  }
  // The page ends at the earliest marker of the merged listings.
  if (!others_next.empty() && (next.empty() || others_next < next)) next = others_next;
}

// Drops the entries past the end of the page; the next page lists them.
void cut(Listing& listing, size_t most) {
  if (!listing.next.empty()) {
    std::erase_if(listing.entries,
                  [&listing](const Entry& entry) { return entry.name > listing.next; });
  }
  if (listing.entries.size() > most) {
    listing.entries.resize(most);
    listing.next = listing.entries.back().name;
  }
}

// Removes attributes that the caller could not read through S3.
void hide_in(const api::Requester& requester, const bucket_config::BucketRules& rules,
             Entry& entry) {
  const auto hide_old = [&](object::ObjectInfo& info) {
    api::redact_for(requester, rules, api::Seen::kListedVersion, info);
  };
  if (entry.blob) api::redact_for(requester, rules, api::Seen::kListed, *entry.blob);
  for (object::ObjectInfo& info : entry.snapshots) hide_old(info);
  for (object::ObjectInfo& info : entry.deleted) hide_old(info);
  for (object::ListedVersion& version : entry.versions) hide_old(version.info);
}

Status write_entry(const Call& call, const Entry& entry, codec::XmlWriter& xml) {
  if (entry.prefix) {
    xml.open("BlobPrefix");
    write_name(xml, entry.name);
    xml.close();
    return {};
  }
  for (const object::ObjectInfo& info : entry.deleted) {
    TRY(write_blob(call, {.info = info, .deleted = info.soft_deleted}, xml));
  }
  for (const object::ObjectInfo& info : entry.snapshots) {
    const std::string time = snapshot_time(info.version_id);
    TRY(write_blob(call, {.info = info, .snapshot = time}, xml));
  }
  // The oldest first, as snapshots.
  for (auto version = entry.versions.rbegin(); version != entry.versions.rend(); ++version) {
    TRY(write_blob(call, {.info = version->info, .current = version->latest}, xml));
  }
  if (entry.blob && entry.versions.empty()) TRY(write_blob(call, {.info = *entry.blob}, xml));
  if (entry.only_blocks && !entry.blob) {
    object::ObjectInfo info;
    info.key = entry.name;
    TRY(write_blob(call, {.info = info}, xml));
  }
  return {};
}

// Listing and name outlive the task.
async::Task<Status> fill(Listing& listing, const std::string& after, size_t wanted) {
  const Call& call = listing.call;
  const bool deleted = includes(call.query, "deleted");
  const bool uncommitted = includes(call.query, "uncommittedblobs");
  object::ListRequest asked{call.bucket.name, listing.prefix, listing.delimiter, after, wanted};
  CO_TRY_ASSIGN(const api::PagePlan plan,
                co_await api::plan_page(call.fault_plan, call.service.store, std::move(asked),
                                        !deleted && !uncommitted));
  listing.next = plan.gap;
  if (!plan.gap.empty()) co_return Status();
  const size_t most = plan.entries_max;
  CO_TRY(co_await listing.add_current(after, most));
  if (includes(call.query, "versions")) CO_TRY(co_await listing.add_versions(after, most));
  if (deleted) CO_TRY(co_await listing.add_deleted(after, most));
  if (uncommitted) CO_TRY(co_await listing.add_uncommitted(after, most));
  cut(listing, most);
  api::note_page(call.fault_plan, listing.entries.size());
  co_return Status();
}

}  // namespace

ResponseTask list_blobs(const Call& call) {
  const bool with_old = includes(call.query, "versions") || includes(call.query, "snapshots") ||
                        includes(call.query, "deleted");
  CO_TRY(require_of_container(call, with_old ? "s3:ListBucketVersions" : "s3:ListBucket"));
  if (includes(call.query, "uncommittedblobs")) {
    CO_TRY(require_of_container(call, "s3:ListBucketMultipartUploads"));
  }
  CO_TRY(check_includes(call.query,
                        "copy deleted deletedwithversions immutabilitypolicy legalhold metadata "
                        "permissions snapshots tags uncommittedblobs versions"));
  CO_TRY_ASSIGN(const size_t most, parse_max_results(call.query));
  const std::string marker(call.query.get("marker"));
  const std::optional<std::string> after = codec::from_base64(marker);
  if (!after) co_return bad_parameter("marker");
  CO_TRY_ASSIGN(MemoryLease memory,
                co_await async::take_memory(call.service.memory, most * kEntryBytes));
  Listing listing{call, std::string(call.query.get("prefix")),
                  std::string(call.query.get("delimiter"))};
  CO_TRY(co_await fill(listing, *after, most));
  const api::Requester requester = requester_of(call);
  for (Entry& entry : listing.entries) hide_in(requester, call.rules, entry);
  codec::XmlWriter xml("EnumerationResults", "");
  xml.attribute("ServiceEndpoint", address_of_account(call) + "/");
  xml.attribute("ContainerName", call.target.container);
  if (!listing.prefix.empty()) xml.element("Prefix", listing.prefix);
  if (!marker.empty()) xml.element("Marker", marker);
  if (call.query.has("maxresults")) xml.element("MaxResults", most);
  if (!listing.delimiter.empty()) xml.element("Delimiter", listing.delimiter);
  xml.open("Blobs");
  for (const Entry& entry : listing.entries) CO_TRY(write_entry(call, entry, xml));
  xml.close().element("NextMarker", codec::to_base64(listing.next));
  Response response = xml_response(xml.finish());
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::azure
