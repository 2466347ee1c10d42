// Collects the first entries after a marker from each of the store's listings.
#include "objstore/api/azure/call/blob_collector.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/record_format.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/version_id.h"

namespace strata::azure {
namespace {

constexpr size_t kScanEntriesMin = 16;

// The store's listings begin after a name. No key lies between the result and `name`, because keys
// are UTF-8.
std::string just_before(std::string name) {
  if (name.empty()) return name;
  name.back() = static_cast<char>(name.back() - 1);
  return name + '\xff';
}

// Keeps the first `capacity` selected entries of all that the listings offer, in any order.
class BlobCollector {
 public:
  BlobCollector(const Call& call, const BlobSelection& selection, size_t capacity)
      : call_(call), selection_(selection), capacity_(capacity) {
    const BlobPosition& last = selection.marker.after;
    after_ = std::max(last.kind == BlobPosition::kEndOfName ? last.name : just_before(last.name),
                      just_before(selection.start_from));
    for (const std::string& bound : {selection.start_from, selection.end_before}) {
      if (selection.delimiter.empty() || !bound.starts_with(selection.prefix)) continue;
      const size_t found = bound.find(selection.delimiter, selection.prefix.size());
      if (found == std::string::npos) continue;
      cut_prefixes_.insert(bound.substr(0, found + selection.delimiter.size()));
    }
  }

  async::Task<Status> collect() {
    if (selection_.only != Only::kDeleted) {
      if (folds_directories()) CO_TRY(co_await add_passed_directories());
      if (selection_.versions || selection_.deleted_with_versions) {
        CO_TRY(co_await add_versions());
      } else {
        CO_TRY(co_await add_objects());
      }
      if (selection_.uncommitted) CO_TRY(co_await add_uncommitted());
    }
    if (selection_.deleted) CO_TRY(co_await add_deleted());
    for (const std::string& prefix : cut_prefixes_) CO_TRY(co_await add_cut_prefix(prefix));
    co_return Status();
  }

  [[nodiscard]] BlobEntries take() && {
    return {std::make_move_iterator(entries_.begin()), std::make_move_iterator(entries_.end())};
  }

 private:
  using Only = BlobSelection::Only;

  // What the versions of one name, which come newest first, have shown so far.
  struct History {
    uint64_t newest_generation = 0;
    bool only_delete_markers = false;
  };

  // Whether nothing of this name or a later one can be kept.
  [[nodiscard]] bool is_beyond(const std::string& name) const {
    if (!selection_.end_before.empty() && name >= selection_.end_before) return true;
    return entries_.size() == capacity_ && name > entries_.rbegin()->first.name;
  }

  [[nodiscard]] size_t scan_size() const {
    return std::clamp(capacity_ + 1, kScanEntriesMin, object::kListKeysMax);
  }

  void keep(BlobPosition position, BlobEntry entry) {
    if (position <= selection_.marker.after || is_beyond(position.name)) return;
    if (position.kind == BlobPosition::kPrefix && selection_.only == Only::kFiles) return;
    entries_.try_emplace(entries_.end(), std::move(position), std::move(entry));
    if (entries_.size() > capacity_) entries_.erase(std::prev(entries_.end()));
  }

  [[nodiscard]] bool folds_directories() const {
    return selection_.delimiter == "/" && !selection_.as_tree;
  }

  // Whether the object is a directory that is listed as the prefix "a/". In a flat namespace, a
  // blob that its client marked as one is still listed as it was written.
  [[nodiscard]] Result<bool> is_folded(const object::ObjectInfo& info) const {
    if (!folds_directories() || info.size_bytes > 0 || info.key.ends_with('/')) return false;
    if (!call_.service.account.hierarchical && has_directory_mark(info.attributes)) return false;
    TRY_ASSIGN(const BlobState state, state_of(info));
    return state.directory;
  }

  // The entry for the prefix `name` + "/".
  async::Task<Result<BlobEntry>> find_folded(std::string name) {
    object::VersionName current{call_.bucket.name, std::move(name), {}};
    if (!object::check_key(current.key).ok()) co_return BlobEntry();
    Result<object::ObjectInfo> info = co_await call_.service.store.describe(std::move(current));
    if (!info.ok() && info.error().code != Code::kNotFound) co_return info.error();
    if (!info.ok() || info->delete_marker) co_return BlobEntry();
    CO_TRY_ASSIGN(const bool folded, is_folded(*info));
    BlobEntry entry;
    if (folded) entry.info = std::move(*info);
    co_return std::move(entry);
  }

  void keep_folded(BlobEntry entry) {
    BlobPosition position{entry.info.key + "/", BlobPosition::kPrefix};
    if (position.name >= selection_.start_from) keep(std::move(position), std::move(entry));
  }

  // A listing that begins after "a.txt", or after "a", has passed the object of the prefix "a/".
  async::Task<Status> add_passed_directories() {
    const std::string start = after_.substr(0, after_.find('/', selection_.prefix.size()));
    const std::string passed = start == after_ ? start + '\x01' : start;
    const std::vector<std::string_view> stems = stems_of(passed, selection_.prefix);
    for (const std::string_view stem : stems) {
      std::string name(stem);
      CO_TRY_ASSIGN(BlobEntry entry, co_await find_folded(std::move(name)));
      if (!entry.info.key.empty()) keep_folded(std::move(entry));
    }
    co_return Status();
  }

  Status offer(BlobPosition::Kind kind, uint64_t number, BlobEntry entry) {
    if (entry.current) {
      const bool hierarchical = call_.service.account.hierarchical;
      if (hierarchical && folds_directories() && is_folder_key(entry.info)) return {};
      TRY_ASSIGN(const bool folded, is_folded(entry.info));
      if (folded) {
        keep_folded(std::move(entry));
        return {};
      }
    }
    if (entry.info.key < selection_.start_from) return {};
    if (selection_.only == Only::kFiles || selection_.only == Only::kDirectories) {
      TRY_ASSIGN(const BlobState state, state_of(entry.info));
      if (state.directory != (selection_.only == Only::kDirectories)) return {};
    }
    BlobPosition position{entry.info.key, kind, number};
    keep(std::move(position), std::move(entry));
    return {};
  }

  void offer_prefixes(const std::vector<std::string>& prefixes) {
    for (const std::string& prefix : prefixes) {
      if (prefix < selection_.start_from || cut_prefixes_.contains(prefix)) continue;
      keep({prefix, BlobPosition::kPrefix}, {});
    }
  }

  // A prefix with a bound inside it is listed if one of its blobs is within the bounds.
  async::Task<Status> add_cut_prefix(const std::string& prefix) {
    BlobSelection inside = selection_;
    inside.prefix = prefix;
    inside.delimiter.clear();
    if (inside.only == Only::kDirectories) inside.only = Only::kAll;
    BlobCollector first(call_, inside, 1);
    CO_TRY(co_await first.collect());
    if (first.entries_.empty()) co_return Status();
    BlobEntry entry;
    if (folds_directories()) {
      std::string name = prefix.substr(0, prefix.size() - 1);
      CO_TRY_ASSIGN(entry, co_await find_folded(std::move(name)));
    }
    keep({prefix, BlobPosition::kPrefix}, std::move(entry));
    co_return Status();
  }

  [[nodiscard]] bool wants_snapshots(const object::ObjectInfo& blob) const {
    return selection_.snapshots && blob.snapshots && !is_beyond(blob.key);
  }

  async::Task<Status> add_snapshots(const std::string& key) {
    CO_TRY_ASSIGN(std::vector<object::ObjectInfo> snapshots,
                  co_await call_.service.composed.snapshots(call_.bucket.name, key));
    for (object::ObjectInfo& info : snapshots) {
      const uint64_t tick = object::tick_of_snapshot(info.version_id).value_or(0);
      CO_TRY(offer(BlobPosition::kSnapshot, tick, {std::move(info)}));
    }
    co_return Status();
  }

  async::Task<Status> add_objects() {
    object::ListRequest list{call_.bucket.name, selection_.prefix, selection_.delimiter, after_};
    for (;;) {
      list.keys_max = std::clamp(capacity_ + 1 - entries_.size(), kScanEntriesMin, scan_size());
      CO_TRY_ASSIGN(const object::ListPage page, co_await call_.service.store.list(list));
      for (const object::ListedObject& listed : page.objects) {
        CO_TRY_ASSIGN(object::ObjectRecord record,
                      object::decode_object(listed.record, object::ObjectDepth::kSummary));
        BlobEntry entry{record.take_info(std::string(listed.key)), true};
        if (wants_snapshots(entry.info)) CO_TRY(co_await add_snapshots(entry.info.key));
        CO_TRY(offer(BlobPosition::kCurrent, 0, std::move(entry)));
      }
      offer_prefixes(page.common_prefixes);
      if (!page.truncated || is_beyond(page.next)) co_return Status();
      list.after = page.next;
    }
  }

  Status offer_version(const object::ListedVersion& version, History& history) {
    const object::ObjectInfo& info = version.info;
    if (version.latest) {
      const BlobMarker& marker = selection_.marker;
      const uint64_t limit = info.key == marker.after.name ? marker.generation_max : UINT64_MAX;
      history = {std::min(info.generation, limit), info.delete_marker};
    }
    if (info.delete_marker) return {};
    if (std::exchange(history.only_delete_markers, false) && selection_.deleted_with_versions) {
      TRY(offer(BlobPosition::kCurrent, 0, {.info = info, .has_versions_only = true}));
    }
    if (!selection_.versions) {
      return version.latest ? offer(BlobPosition::kCurrent, 0, {info, true}) : Status();
    }
    if (info.generation > history.newest_generation) return {};
    return offer(BlobPosition::kVersion, info.generation,
                 {info, version.latest, history.newest_generation});
  }

  async::Task<Status> add_versions() {
    object::ListVersionsRequest list{
        call_.bucket.name, selection_.prefix, selection_.delimiter, after_, {}, scan_size()};
    History history;
    for (;;) {
      CO_TRY_ASSIGN(const object::ListVersionsPage page,
                    co_await call_.service.store.list_versions(list));
      for (const object::ListedVersion& version : page.versions) {
        if (version.latest && !version.info.delete_marker && wants_snapshots(version.info)) {
          CO_TRY(co_await add_snapshots(version.info.key));
        }
        CO_TRY(offer_version(version, history));
      }
      offer_prefixes(page.common_prefixes);
      if (!page.truncated || is_beyond(page.next_key_marker)) co_return Status();
      list.key_marker = page.next_key_marker;
      list.version_id_marker = page.next_version_id_marker;
      list.versions_max = std::min(list.versions_max * 2, object::kListKeysMax);
    }
  }

  // If a name was deleted several times, the latest takes its position: Undelete restores that one.
  // With Azure's rules for versions, each stands among the name's versions.
  Status offer_deleted(object::ObjectInfo info) {
    if (!has_azure_versions(call_) || (!selection_.versions && version_id_of(info).empty())) {
      return offer(BlobPosition::kDeleted, 0, {std::move(info)});
    }
    if (!selection_.versions) return {};
    const uint64_t generation = info.generation;
    return offer(BlobPosition::kVersion, generation, {std::move(info), false, UINT64_MAX});
  }

  async::Task<Status> add_deleted() {
    object::ListSoftDeletedRequest list{
        call_.bucket.name, selection_.prefix, selection_.delimiter, after_, 0, scan_size()};
    for (;;) {
      CO_TRY_ASSIGN(object::ListSoftDeletedPage page,
                    co_await call_.service.store.list_soft_deleted(list));
      for (object::ObjectInfo& info : page.versions) {
        CO_TRY(offer_deleted(std::move(info)));
      }
      offer_prefixes(page.common_prefixes);
      if (!page.truncated || is_beyond(page.next_key)) co_return Status();
      list.after_key = page.next_key;
      if (has_azure_versions(call_)) list.after_generation = page.next_generation;
    }
  }

  async::Task<Status> add_if_only_blocks(const std::string& key) {
    object::VersionName name{call_.bucket.name, key, {}};
    const Result<object::ObjectInfo> blob = co_await call_.service.store.describe(std::move(name));
    if (!blob.ok() && blob.error().code != Code::kNotFound) co_return blob.error();
    if (blob.ok() && !blob->delete_marker) co_return Status();
    BlobEntry entry;
    entry.info.key = key;
    co_return offer(BlobPosition::kCurrent, 0, std::move(entry));
  }

  async::Task<Status> add_uncommitted() {
    object::ListUploadsRequest list{
        call_.bucket.name, selection_.prefix, selection_.delimiter, after_, {}, scan_size()};
    const std::string of_blocks = object::UploadId::of_blocks().to_text();
    for (;;) {
      CO_TRY_ASSIGN(const object::ListUploadsPage page,
                    co_await call_.service.store.list_uploads(list));
      for (const object::UploadInfo& upload : page.uploads) {
        if (upload.upload_id != of_blocks || is_beyond(upload.key)) continue;
        CO_TRY(co_await add_if_only_blocks(upload.key));
      }
      offer_prefixes(page.common_prefixes);
      if (!page.truncated || is_beyond(page.next_key_marker)) co_return Status();
      list.key_marker = page.next_key_marker;
      list.upload_id_marker = page.next_upload_id_marker;
    }
  }

  const Call& call_;
  const BlobSelection& selection_;
  const size_t capacity_;
  std::string after_;  // where the store's listings begin
  std::set<std::string> cut_prefixes_;
  std::map<BlobPosition, BlobEntry> entries_;
};

}  // namespace

async::Task<Result<BlobEntries>> collect_blobs(const Call& call, const BlobSelection& selection,
                                               size_t capacity) {
  BlobCollector collector(call, selection, capacity);
  CO_TRY(co_await collector.collect());
  co_return std::move(collector).take();
}

BlobMarker marker_after(const BlobPosition& position, const BlobEntry& entry) {
  return {position, position.kind == BlobPosition::kVersion ? entry.newest_generation : UINT64_MAX};
}

bool is_folder_key(const object::ObjectInfo& info) noexcept {
  const std::string& key = info.key;
  return info.size_bytes == 0 && key.size() > 1 && key.ends_with('/') && !key.ends_with("//");
}

std::vector<std::string_view> stems_of(std::string_view name, std::string_view prefix) {
  std::vector<std::string_view> stems;
  if (!name.starts_with(prefix)) return stems;
  for (size_t end = std::min(name.size(), object::kKeyBytesMax + 1); end > prefix.size();) {
    if (static_cast<unsigned char>(name[--end]) < '/') stems.push_back(name.substr(0, end));
  }
  return stems;
}

}  // namespace strata::azure
