// Compares the store's rows with a manifest, and commits the differences in batches.
#include "objstore/services/states/live_rows.h"

#include "objstore/object/records/record_format.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/migration/row_copy.h"

namespace strata::states {
namespace {

constexpr size_t kLivePageRows = 1000;
// What is committed at once; a single row may exceed it.
constexpr size_t kPlannedNamesMax = 2048;
constexpr size_t kPlannedBytesMax = 4 * kMiB;

}  // namespace

bool belongs_to_state(const object::WipeRequest& scope, std::string_view key) {
  const std::optional<object::rows::RowName> name = object::rows::parse(key);
  return name ? !scope.keeps(*name) : !migration::placement_of_row(key).empty();
}

void add_differences(const Manifest& one, const Manifest& other, TrackingStore::Keys& keys) {
  auto next = other.rows.begin();
  for (const SavedRow& row : one.rows) {
    for (; next != other.rows.end() && next->key < row.key; ++next) keys.insert(next->key);
    const bool in_both = next != other.rows.end() && next->key == row.key;
    if (!in_both || next->value != row.value) keys.insert(row.key);
    if (in_both) ++next;
  }
  for (; next != other.rows.end(); ++next) keys.insert(next->key);
}

async::Task<Result<std::vector<store::Row>>> LiveRows::next_page(std::string& from) {
  store::ScanRequest scan{.from = from, .to = "", .rows_max = kLivePageRows};
  CO_TRY_ASSIGN(std::vector<store::Row> page, co_await store_.scan(std::move(scan)));
  if (!page.empty()) from = page.back().key + '\0';
  co_return std::move(page);
}

async::Task<Result<std::vector<SavedRow>>> LiveRows::read() {
  std::vector<SavedRow> rows;
  uint64_t bytes = 0;
  std::string from;
  while (true) {
    CO_TRY_ASSIGN(std::vector<store::Row> page, co_await next_page(from));
    if (page.empty()) co_return std::move(rows);
    for (store::Row& row : page) {
      if (!belongs_to_state(scope_, row.key)) continue;
      rows.push_back({std::move(row.key), std::move(row.value)});
      bytes += rows.back().memory_bytes();
    }
    if (bytes > kMemoryBytesMax) co_return states_too_large();
  }
}

async::Task<Status> LiveRows::restore_keys(const Manifest& manifest,
                                           const TrackingStore::Keys& keys) {
  for (const std::string& key : keys) {
    if (!belongs_to_state(scope_, key)) continue;
    std::string placement = migration::placement_of_row(key);
    CO_TRY_ASSIGN(const std::optional<store::Row> row,
                  co_await store_.get(std::move(placement), key));
    plan(key, row ? &row->value : nullptr, manifest.find(key));
    if (has_planned_enough()) CO_TRY(co_await commit_planned());
  }
  CO_TRY(co_await commit_planned());
  co_return Status();
}

// It writes only behind the scan, which so never meets a restored row.
async::Task<Status> LiveRows::restore_all(const Manifest& manifest) {
  std::string from;
  CO_TRY_ASSIGN(std::vector<store::Row> page, co_await next_page(from));
  std::span<const store::Row> present = page;
  std::span<const SavedRow> wanted = manifest.rows;
  while (!present.empty() || !wanted.empty()) {
    const bool is_present = !present.empty() && (wanted.empty() || present[0].key <= wanted[0].key);
    const bool is_wanted = !wanted.empty() && (!is_present || present[0].key == wanted[0].key);
    const std::string& key = is_present ? present[0].key : wanted[0].key;
    if (belongs_to_state(scope_, key)) {
      plan(key, is_present ? &present[0].value : nullptr, is_wanted ? &wanted[0].value : nullptr);
    }
    if (has_planned_enough()) CO_TRY(co_await commit_planned());
    if (is_wanted) wanted = wanted.subspan(1);
    if (is_present) present = present.subspan(1);
    if (is_present && present.empty()) {
      CO_TRY_ASSIGN(page, co_await next_page(from));
      present = page;
    }
  }
  CO_TRY(co_await commit_planned());
  co_return Status();
}

async::Task<Status> LiveRows::drop_unused(std::map<store::BlobId, PlacedBlob> blobs) {
  std::string from;
  while (!blobs.empty()) {
    CO_TRY_ASSIGN(const std::vector<store::Row> page, co_await next_page(from));
    if (page.empty()) break;
    for (const store::Row& row : page) {
      CO_TRY_ASSIGN(const auto used, object::blobs_in_row(row.key, row.value));
      for (const store::BlobRef& blob : used) blobs.erase(blob.id);
    }
  }
  for (const auto& unused : blobs) {
    removal_in(unused.second.placement).drops.push_back(unused.second.ref);
    ++planned_names_;
    if (has_planned_enough()) CO_TRY(co_await commit_planned());
  }
  CO_TRY(co_await commit_planned());
  co_return Status();
}

void LiveRows::plan(const std::string& key, const std::string* present, const std::string* wanted) {
  if (present != nullptr && wanted != nullptr ? *present == *wanted : present == wanted) return;
  if (key.front() == iam::kRowKind) changed_directory_ = true;
  const std::string placement = migration::placement_of_row(key);
  store::Mutation& mutation = wanted != nullptr ? puts_[placement] : removal_in(placement);
  if (wanted != nullptr) {
    mutation.placement = placement;
    mutation.puts.push_back({key, *wanted});
    planned_bytes_ += wanted->size();
  } else {
    mutation.deletes.push_back(key);
  }
  ++planned_names_;
  if (present == nullptr) return;
  // As in a wipe, a record that does not decode goes too. The store keeps the blobs of states.
  const Result<std::vector<store::BlobRef>> blobs = object::blobs_in_row(key, *present);
  if (!blobs.ok()) return;
  for (const store::BlobRef& blob : *blobs) {
    if (dropped_.insert(blob.id).second) mutation.drops.push_back(blob);
  }
  planned_names_ += blobs->size();
}

store::Mutation& LiveRows::removal_in(const std::string& placement) {
  store::Mutation& mutation = removals_[scope_.group_of(placement)];
  mutation.placement = placement;
  return mutation;
}

bool LiveRows::has_planned_enough() const noexcept {
  return planned_names_ >= kPlannedNamesMax || planned_bytes_ >= kPlannedBytesMax;
}

async::Task<Status> LiveRows::commit_planned() {
  std::vector<store::Mutation> mutations;
  mutations.reserve(removals_.size() + puts_.size());
  for (auto& group : removals_) mutations.push_back(std::move(group.second));
  for (auto& placed : puts_) mutations.push_back(std::move(placed.second));
  removals_.clear();
  puts_.clear();
  planned_names_ = planned_bytes_ = 0;
  return store_.commit_in_pause(std::move(mutations));
}

}  // namespace strata::states
