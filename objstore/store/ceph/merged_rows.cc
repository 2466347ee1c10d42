// A k-way heap merge over batched omap reads.
#include "objstore/store/ceph/merged_rows.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/runtime/async/when_all.h"
#include "objstore/store/ceph/omap_entries.h"

namespace strata::ceph_store {
namespace {

constexpr size_t kRowsAtOnceMin = 16;
// Ceph gives at most 1,024 entries for one request, if nobody has configured less.
constexpr size_t kRowsAtOnceMax = 1024;

// The cursor must not be empty.
constexpr auto kNextName = [](const auto* cursor) -> std::string_view {
  return cursor->entries[cursor->at].name;
};

}  // namespace

MergedRows::MergedRows(Core& core, const ShardList& list, const store::ScanRequest& request)
    : core_(core),
      rows_max_(request.rows_max),
      from_(row_name(request.from)),
      to_(request.to.empty() ? std::string() : row_name(request.to)),
      start_(to_.empty() ? std::string(1, kRowKind) : common_start(from_, to_)) {
  const auto add = [this](const Shard& shard) {
    cursors_.emplace_back();
    cursors_.back().shard = &shard;
    cursors_.back().after = name_before(from_);
  };
  if (!request.placement.empty()) {
    add(list.of(hash_of(request.placement)));
  } else {
    for (const Shard& shard : list.shards) add(shard);
  }
  // Keys are spread evenly, so a batch slightly above the average usually takes one read per shard.
  const size_t share = rows_max_ / cursors_.size();
  rows_at_once_ = std::clamp(share + share / 4 + kRowsAtOnceMin, kRowsAtOnceMin, kRowsAtOnceMax);
  rows_at_once_ = std::min(rows_at_once_, rows_max_ + 1);
}

async::Task<int> MergedRows::fill(ShardCursor& cursor) {
  while (cursor.empty() && cursor.more) {
    ReadOp op(*core_.pool);
    op.read_after(cursor.after, start_, rows_at_once_);
    const int rc = co_await op.run(cursor.shard->object());
    if (rc < 0) co_return rc;
    cursor.more = op.more;
    if (!op.after.empty()) cursor.after = op.after.back().name;
    std::erase_if(op.after, [&](const Entry& entry) {
      return entry.name < from_ || (!to_.empty() && entry.name >= to_);
    });
    if (!to_.empty() && cursor.after >= to_) cursor.more = false;
    cursor.entries = std::move(op.after);
    cursor.at = 0;
  }
  co_return 0;
}

async::Task<Status> MergedRows::fill_empty() {
  const std::vector<ShardCursor*> asked = std::exchange(empty_, {});
  std::vector<async::Task<int>> tasks;
  tasks.reserve(asked.size());
  for (ShardCursor* const cursor : asked) tasks.push_back(fill(*cursor));
  const std::vector<int> results = co_await async::when_all(std::move(tasks));
  for (size_t i = 0; i < results.size(); ++i) {
    if (results[i] == kErrNotFound) gone_ = asked[i]->shard;
    if (results[i] < 0) co_return cluster_error(results[i], "reading rows");
    if (asked[i]->empty()) continue;
    ready_.push_back(asked[i]);
    std::ranges::push_heap(ready_, std::greater(), kNextName);
  }
  co_return Status();
}

async::Task<Result<std::vector<store::Row>>> MergedRows::read() {
  for (ShardCursor& cursor : cursors_) empty_.push_back(&cursor);
  std::vector<store::Row> rows;
  while (rows.size() < rows_max_) {
    if (!empty_.empty()) CO_TRY(co_await fill_empty());
    if (ready_.empty()) break;
    std::ranges::pop_heap(ready_, std::greater(), kNextName);
    ShardCursor& cursor = *ready_.back();
    const Entry& entry = cursor.entries[cursor.at++];
    const Result<Value> value = open_value(entry.name, entry.value);
    std::optional<std::string> key = key_of_row(entry.name);
    if (!value.ok() || !key) {
      ++core_.corrupt_found;
      co_return Error(Code::kCorrupt, "a row in the cluster does not match its checksum");
    }
    rows.push_back({std::move(*key), std::string(value->bytes), store::Sequence(value->sequence)});
    if (!cursor.empty()) {
      std::ranges::push_heap(ready_, std::greater(), kNextName);
      continue;
    }
    ready_.pop_back();
    if (cursor.more) empty_.push_back(&cursor);
  }
  co_return std::move(rows);
}

}  // namespace strata::ceph_store
