// Reorders the store's listings, which have "a", "a.txt", "a/f", to "a", "a/f", "a.txt".
#include "objstore/api/azure/call/tree_collector.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "objstore/api/azure/call/directory_mark.h"

namespace strata::azure {
namespace {

constexpr size_t kTreeBatchMin = 16;
constexpr size_t kTreeBatchMax = object::kListKeysMax - 1;  // one of the store's listings

bool precedes_in_tree(std::string_view one, std::string_view other) {
  const auto rank = [](char c) { return c == '/' ? -1 : int{static_cast<unsigned char>(c)}; };
  return std::ranges::lexicographical_compare(one, other, {}, rank, rank);
}

struct InTreeOrder {
  bool operator()(const BlobPosition& one, const BlobPosition& other) const {
    return one.name == other.name ? one < other : precedes_in_tree(one.name, other.name);
  }
};

// Scans in byte order from the page's start until the page is full. The two orders differ only
// around the names at which a scan begins and ends, and further scans cover those places.
class TreeCollector {
 public:
  TreeCollector(const Call& call, const BlobSelection& selection, size_t capacity)
      : call_(call),
        selection_(selection),
        capacity_(capacity),
        start_(std::max(selection.marker.after.name, selection.start_from, precedes_in_tree)) {}

  async::Task<Status> collect() {
    BlobSelection rest = keys_with(selection_.prefix);
    if (start_ == selection_.marker.after.name) {
      rest.marker = selection_.marker;
    } else {
      rest.start_from = start_;
    }
    CO_TRY(co_await scan(std::move(rest)));
    CO_TRY(co_await add_siblings_of_parents());
    while (!unread_.empty()) {
      const std::string directory = std::move(unread_.back());
      unread_.pop_back();
      if (!is_beyond(directory)) CO_TRY(co_await add_directory(directory));
    }
    co_return Status();
  }

  [[nodiscard]] BlobEntries take() && {
    return {std::make_move_iterator(entries_.begin()), std::make_move_iterator(entries_.end())};
  }

 private:
  using Only = BlobSelection::Only;

  [[nodiscard]] BlobSelection keys_with(std::string prefix) const {
    BlobSelection keys = selection_;
    keys.prefix = std::move(prefix);
    keys.start_from.clear();
    keys.end_before.clear();
    keys.marker = {};
    if (keys.only == Only::kDirectories) keys.only = Only::kAll;  // files imply directories
    return keys;
  }

  [[nodiscard]] bool is_past_end(std::string_view name) const {
    return !selection_.end_before.empty() && !precedes_in_tree(name, selection_.end_before);
  }

  // Whether nothing at this position or a later one can be kept.
  [[nodiscard]] bool ends_at(const BlobPosition& position) const {
    return is_past_end(position.name) ||
           (entries_.size() == capacity_ && !InTreeOrder()(position, entries_.rbegin()->first));
  }

  [[nodiscard]] bool is_beyond(const std::string& name) const {
    return ends_at({name, BlobPosition::kDeleted});
  }

  [[nodiscard]] bool wants(const BlobPosition& position) const {
    return !entries_.contains(position) && InTreeOrder()(selection_.marker.after, position) &&
           !precedes_in_tree(position.name, start_) && !ends_at(position);
  }

  void keep(BlobPosition position, BlobEntry entry) {
    entries_.emplace(std::move(position), std::move(entry));
    if (entries_.size() > capacity_) entries_.erase(std::prev(entries_.end()));
  }

  // A key that is deleted or not yet committed says nothing about its parents.
  [[nodiscard]] bool implies_directories() const {
    return !selection_.versions && !selection_.deleted && !selection_.deleted_with_versions &&
           !selection_.uncommitted;
  }

  // An object of a parent's name came earlier in the scan, and keeps its place.
  void imply_parents(const std::string& key) {
    for (size_t end = key.find('/', selection_.prefix.size()); end != std::string::npos;
         end = key.find('/', end + 1)) {
      if (end == 0 || key[end - 1] == '/') continue;  // no path has an empty segment
      const BlobPosition position{key.substr(0, end), BlobPosition::kCurrent};
      if (!wants(position)) continue;
      keep(position, {implied_directory(position.name, call_.bucket.created), true});
    }
  }

  Status offer(BlobPosition position, BlobEntry entry) {
    if (implies_directories()) {
      if (selection_.only != Only::kFiles) imply_parents(position.name);
      if (is_folder_key(entry.info)) return {};
    }
    // No path names a key that ends in a slash.
    if (call_.operation.of_data_lake && position.name.ends_with('/')) return {};
    if (position.kind == BlobPosition::kPrefix || !wants(position)) return {};
    if (selection_.only == Only::kDirectories) {
      TRY_ASSIGN(const BlobState state, state_of(entry.info));
      if (!state.directory) return {};
    }
    keep(std::move(position), std::move(entry));
    return {};
  }

  async::Task<Status> scan(BlobSelection keys) {
    const size_t size = std::clamp(capacity_, kTreeBatchMin, kTreeBatchMax);
    do {
      CO_TRY_ASSIGN(BlobEntries batch, co_await collect_blobs(call_, keys, size));
      if (!batch.empty()) keys.marker = marker_after(batch.back().first, batch.back().second);
      for (auto& [position, entry] : batch) CO_TRY(offer(std::move(position), std::move(entry)));
      if (batch.size() < size) co_return Status();
      skip_listed_directory(keys.marker);
    } while (!ends_at(keys.marker.after));
    note_unread(keys.marker.after.name, keys.prefix);
    co_return Status();
  }

  // A scan from "a.txt" comes upon the keys of "a/", which earlier pages had.
  void skip_listed_directory(BlobMarker& marker) const {
    const std::string& name = marker.after.name;
    if (!precedes_in_tree(name, start_)) return;
    const std::string directory(name.begin(), std::ranges::mismatch(name, start_).in1);
    marker = {{directory + "/\xff"}};
  }

  // A scan that ends at "a.txt" has not reached the keys of "a/".
  void note_unread(const std::string& last, const std::string& prefix) {
    for (const std::string_view stem : stems_of(last, prefix)) {
      if (!precedes_in_tree(stem, start_)) unread_.emplace_back(stem);
    }
  }

  async::Task<Status> add_directory(const std::string& directory) {
    BlobSelection below = keys_with(directory + "/");
    if (selection_.delimiter.empty()) co_return co_await scan(std::move(below));
    CO_TRY_ASSIGN(const BlobEntries first, co_await collect_blobs(call_, below, 1));
    if (!first.empty()) imply_parents(below.prefix);
    co_return Status();
  }

  // A scan from "a/f" has left out "a.txt".
  async::Task<Status> add_siblings_of_parents() {
    if (!start_.starts_with(selection_.prefix)) co_return Status();
    for (size_t end = std::min(start_.size(), object::kKeyBytesMax);
         end > selection_.prefix.size();) {
      if (start_[--end] != '/') continue;
      const std::string parent = start_.substr(0, end);
      if (is_beyond(parent + '\x01')) break;
      const bool is_deeper = parent.find('/', selection_.prefix.size()) != std::string::npos;
      if (is_deeper && !selection_.delimiter.empty()) continue;
      BlobSelection siblings = keys_with(parent);
      siblings.marker.after.name = parent;
      siblings.end_before = parent + "/";
      CO_TRY(co_await scan(std::move(siblings)));
    }
    co_return Status();
  }

  const Call& call_;
  const BlobSelection& selection_;
  const size_t capacity_;
  const std::string start_;          // no earlier name is listed
  std::vector<std::string> unread_;  // possible directories that a scan stopped short of
  std::map<BlobPosition, BlobEntry, InTreeOrder> entries_;
};

}  // namespace

async::Task<Result<BlobEntries>> collect_tree(const Call& call, const BlobSelection& selection,
                                              size_t capacity) {
  TreeCollector collector(call, selection, capacity);
  CO_TRY(co_await collector.collect());
  co_return std::move(collector).take();
}

}  // namespace strata::azure
