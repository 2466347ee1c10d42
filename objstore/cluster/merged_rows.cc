// A k-way heap merge over batched omap reads.
#include "objstore/cluster/merged_rows.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/async/when_all.h"
#include "objstore/cluster/entries.h"

namespace strata::cluster {
namespace {

constexpr size_t kRowsAtOnceMin = 16;
// Ceph gives at most 1,024 entries for one request, if nobody has configured less.
constexpr size_t kRowsAtOnceMax = 1024;

// The cursor must not be empty.
constexpr auto kNextName = [](const auto* lane) -> std::string_view {
  return lane->entries[lane->at].name;
};

}  // namespace

MergedRows::MergedRows(Core& core, const ShardList& list, const replica::ScanRequest& request)
    : core_(core),
      rows_max_(request.rows_max),
      from_(row_name(request.from)),
      to_(request.to.empty() ? std::string() : row_name(request.to)),
      start_(to_.empty() ? std::string(1, kRowKind) : common_start(from_, to_)) {
  const auto add = [this](const Shard& shard) {
    lanes_.emplace_back();
    lanes_.back().shard = &shard;
    lanes_.back().after = name_before(from_);
  };
  if (!request.placement.empty()) {
    add(list.of(hash_of(request.placement)));
  } else {
    for (const Shard& shard : list.shards) add(shard);
  }
  // Keys are spread evenly: a little more than the average, and mostly no shard is asked twice.
  const size_t share = rows_max_ / lanes_.size();
  rows_at_once_ = std::clamp(share + share / 4 + kRowsAtOnceMin, kRowsAtOnceMin, kRowsAtOnceMax);
  rows_at_once_ = std::min(rows_at_once_, rows_max_ + 1);
}

async::Task<int> MergedRows::fill(Lane& lane) {
  while (lane.empty() && lane.more) {
    ReadOp op(*core_.pool);
    op.read_after(lane.after, start_, rows_at_once_);
    const int answer = co_await op.run(lane.shard->object());
    if (answer < 0) co_return answer;
    lane.more = op.more;
    if (!op.after.empty()) lane.after = op.after.back().name;
    std::erase_if(op.after, [&](const Entry& entry) {
      return entry.name < from_ || (!to_.empty() && entry.name >= to_);
    });
    if (!to_.empty() && lane.after >= to_) lane.more = false;
    lane.entries = std::move(op.after);
    lane.at = 0;
  }
  co_return 0;
}

async::Task<Status> MergedRows::fill_empty() {
  const std::vector<Lane*> asked = std::exchange(empty_, {});
  std::vector<async::Task<int>> tasks;
  tasks.reserve(asked.size());
  for (Lane* const lane : asked) tasks.push_back(fill(*lane));
  const std::vector<int> answers = co_await async::when_all(std::move(tasks));
  for (size_t i = 0; i < answers.size(); ++i) {
    if (answers[i] == kAnswerAbsent) gone_ = asked[i]->shard;
    if (answers[i] < 0) co_return cluster_error(answers[i], "reading rows");
    if (asked[i]->empty()) continue;
    ready_.push_back(asked[i]);
    std::ranges::push_heap(ready_, std::greater(), kNextName);
  }
  co_return Status();
}

async::Task<Result<std::vector<replica::Row>>> MergedRows::read() {
  for (Lane& lane : lanes_) empty_.push_back(&lane);
  std::vector<replica::Row> rows;
  while (rows.size() < rows_max_) {
    if (!empty_.empty()) CO_TRY(co_await fill_empty());
    if (ready_.empty()) break;
    std::ranges::pop_heap(ready_, std::greater(), kNextName);
    Lane& lane = *ready_.back();
    const Entry& entry = lane.entries[lane.at++];
    const Result<Value> value = open_value(entry.name, entry.value);
    std::optional<std::string> key = key_of_row(entry.name);
    if (!value.ok() || !key) {
      ++core_.corrupt_found;
      co_return Error(Code::kCorrupt, "a row in the cluster does not match its checksum");
    }
    rows.push_back(
        {std::move(*key), std::string(value->bytes), replica::Sequence(value->sequence)});
    if (!lane.empty()) {
      std::ranges::push_heap(ready_, std::greater(), kNextName);
      continue;
    }
    ready_.pop_back();
    if (lane.more) empty_.push_back(&lane);
  }
  co_return std::move(rows);
}

}  // namespace strata::cluster
