// Parses, publishes and refreshes the shard list, and recovers abandoned splits.
#include "objstore/store/ceph/shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <charconv>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/store/ceph/ceph_coordinator.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr const char* kListObject = "shards";
constexpr const char* kEditionAttribute = "edition";
constexpr std::string_view kListHead = "strata shards 1\n";
constexpr std::string_view kListHeadWithDataPool = "strata shards 2\n";
constexpr std::string_view kNoShardList = "no_shard_list";
constexpr size_t kListBytesMax = 8 * kMiB;
constexpr Duration kSplittingPause = std::chrono::milliseconds(3);
// A shard that stays closed for longer counts as abandoned.
constexpr Duration kClosedMax = std::chrono::seconds(10);

std::vector<std::string_view> words_of(std::string_view line) {
  std::vector<std::string_view> words;
  while (!line.empty()) {
    words.push_back(take_until(line, ' '));
  }
  return words;
}

std::optional<uint64_t> hash_of_text(std::string_view text) {
  uint64_t hash = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), hash, 16);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return hash;
}

std::optional<Shard> shard_of_line(const std::vector<std::string_view>& words) {
  if ((words.size() != 3 && words.size() != 5) || words[0] != "shard") return std::nullopt;
  const std::optional<uint64_t> id = parse_u64(words[1]);
  const std::optional<uint64_t> first = hash_of_text(words[2]);
  if (!id || !first) return std::nullopt;
  Shard shard;
  shard.id = *id;
  shard.first = *first;
  if (words.size() == 3) return shard;
  shard.lower = parse_u64(words[3]).value_or(0);
  shard.upper = parse_u64(words[4]).value_or(0);
  return shard;
}

ShardList first_list() {
  ShardList list;
  list.edition = 1;
  for (uint64_t i = 0; i < kShardsAtFirst; ++i) {
    Shard shard;
    shard.id = i + 1;
    shard.first = i * (UINT64_MAX / kShardsAtFirst + 1);
    list.shards.push_back(std::move(shard));
  }
  return list;
}

}  // namespace

std::string shard_object(uint64_t id) {
  return fmt::format("shard.{}", id);
}

std::string Shard::object() const {
  return shard_object(id);
}

const Shard& ShardList::of(uint64_t hash) const noexcept {
  const auto next = std::ranges::upper_bound(shards, hash, {}, &Shard::first);
  return *std::prev(next);
}

uint64_t end_of(const ShardList& list, const Shard& shard) noexcept {
  const auto next = std::ranges::upper_bound(list.shards, shard.first, {}, &Shard::first);
  return next == list.shards.end() ? 0 : next->first;
}

uint64_t middle_of(const ShardList& list, const Shard& shard) noexcept {
  return shard.first + (end_of(list, shard) - shard.first) / 2;  // wraps as it should
}

ShardList with_halves(const ShardList& list, uint64_t id) {
  ShardList next = list;
  const auto found = std::ranges::find(next.shards, id, &Shard::id);
  if (found == next.shards.end() || found->lower == 0) return next;
  Shard upper;
  upper.id = found->upper;
  upper.first = middle_of(list, *found);
  Shard lower;
  lower.id = found->lower;
  lower.first = found->first;
  *found = std::move(lower);
  next.shards.insert(std::next(found), std::move(upper));
  return next;
}

std::string render_shards(const ShardList& list) {
  std::string text(list.with_data_pool ? kListHeadWithDataPool : kListHead);
  text += fmt::format("edition {}\n", list.edition);
  for (const Shard& shard : list.shards) {
    text += fmt::format("shard {} {:016x}", shard.id, shard.first);
    if (shard.lower != 0) text += fmt::format(" {} {}", shard.lower, shard.upper);
    text += '\n';
  }
  return text;
}

Result<ShardList> parse_shards(std::string_view text) {
  Error damaged(Code::kCorrupt,
                "the list of shards in the cluster is damaged, or of a later version");
  ShardList list;
  list.with_data_pool = text.starts_with(kListHeadWithDataPool);
  if (!list.with_data_pool && !text.starts_with(kListHead)) return damaged;
  text.remove_prefix(kListHead.size());
  while (!text.empty()) {
    const size_t end = text.find('\n');
    if (end == std::string_view::npos) return damaged;
    const std::vector<std::string_view> words = words_of(text.substr(0, end));
    text.remove_prefix(end + 1);
    if (words.size() == 2 && words[0] == "edition") {
      list.edition = parse_u64(words[1]).value_or(0);
      continue;
    }
    std::optional<Shard> shard = shard_of_line(words);
    const uint64_t least = list.shards.empty() ? 0 : list.shards.back().first + 1;
    if (!shard || shard->id == 0 || shard->first < least || list.shards.size() == kShardsMax) {
      return damaged;
    }
    list.shards.push_back(std::move(*shard));
  }
  if (list.edition == 0 || list.shards.empty() || list.shards.front().first != 0) return damaged;
  return list;
}

void Shards::show(ShardList list) {
  const MutexLock lock(mutex_);
  if (now_) {
    if (list.edition < now_->edition) return;
    for (Shard& shard : list.shards) {
      // Both are in the order of their first hashes.
      const Shard& same = now_->of(shard.first);
      if (same.id == shard.id) shard.written = same.written;
    }
  }
  now_ = std::make_shared<const ShardList>(std::move(list));
}

async::Task<Result<ShardList>> Shards::read() const {
  std::string text(kListBytesMax / 64, '\0');
  while (true) {
    ReadOp op(pool_);
    op.read_bytes(0, std::as_writable_bytes(std::span(text)));
    const int rc = co_await op.run(kListObject);
    if (rc == kErrNotFound) {
      co_return Error(Code::kIo, kNoShardList,
                      "the Ceph pool, or its object 'shards', is gone: restore it");
    }
    if (rc < 0) co_return cluster_error(rc, "reading the list of shards");
    if (op.bytes < text.size() || text.size() >= kListBytesMax) {
      co_return parse_shards(std::string_view(text).substr(0, op.bytes));
    }
    text.resize(text.size() * 2);
  }
}

async::Task<Status> Shards::open() {
  // The first server makes this object after the list: a pool that has it is not new.
  ReadOp probe(pool_);
  probe.read_attributes();
  const int used = co_await probe.run(CephCoordinator::kObject);
  if (used < 0 && used != kErrNotFound) co_return cluster_error(used, "looking at the pool");
  Result<ShardList> list = co_await read();
  if (used == kErrNotFound && !list.ok() && list.error().reason == kNoShardList) {
    const ShardList first = first_list();
    for (const Shard& shard : first.shards) {
      WriteOp make(pool_);
      make.create(false);
      make.set_attribute(kStateAttribute, kOpen);
      const int rc = co_await make.run(shard.object());
      if (rc < 0) co_return cluster_error(rc, "making a shard");
    }
    WriteOp make(pool_);
    make.create(true);
    const std::string text = render_shards(first);
    make.write(as_bytes(text));
    make.set_attribute(kEditionAttribute, std::to_string(first.edition));
    const int rc = co_await make.run(kListObject);
    // A peer may have won the race: it made the same shards.
    if (rc < 0 && rc != -EEXIST) co_return cluster_error(rc, "making the list of shards");
    list = co_await read();
  }
  if (!list.ok()) co_return std::move(list).error();
  show(std::move(*list));
  co_return Status();
}

async::Task<Result<bool>> Shards::refresh(std::shared_ptr<const ShardList> then,
                                          const Shard& shard) {
  if (list() != then) co_return true;
  ReadOp op(pool_);
  op.read_attributes();
  const int rc = co_await op.run(shard.object());
  if (rc < 0 && rc != kErrNotFound) co_return cluster_error(rc, "looking at a shard");
  const std::string state = rc == kErrNotFound ? std::string() : op.attributes[kStateAttribute];
  if (state == shard.state) co_return false;
  CO_TRY_ASSIGN(ShardList fresh, co_await read());
  if (fresh.edition > then->edition) {
    show(std::move(fresh));
    co_return true;
  }
  if (state.empty() || state.starts_with(kClosed)) {
    CO_TRY(co_await wait_for_split(std::move(fresh), shard.id, state));
    co_return true;
  }
  const auto own = std::ranges::find(fresh.shards, shard.id, &Shard::id);
  if (own != fresh.shards.end()) own->state = state;
  show(std::move(fresh));
  co_return true;
}

// An empty state: the shard is gone, and its halves are complete.
async::Task<Status> Shards::wait_for_split(ShardList list, uint64_t id, std::string state) {
  co_await async::sleep_until(Deadline::after(kSplittingPause));
  if (state.empty()) {
    const auto gone = std::ranges::find(list.shards, id, &Shard::id);
    if (gone != list.shards.end() && gone->lower == 0) {
      co_return cluster_error(kErrNotFound, "reading " + gone->object());
    }
    Status published = co_await publish(with_halves(list, id));
    if (!published.ok() && published.error().code == Code::kConflict) co_return Status();
    co_return published;
  }
  {
    const MutexLock lock(mutex_);
    const SteadyTime now = std::chrono::steady_clock::now();
    if (closed_ != state) {
      closed_ = state;
      closed_since_ = now;
    }
    if (now - closed_since_ < kClosedMax) co_return Status();
  }
  // The splitting server will notice, and the split starts over.
  const std::string going_on = std::string(kSplitting) + state.substr(kClosed.size());
  WriteOp op(pool_);
  op.require_object();
  op.require_attribute(kStateAttribute, state);
  op.set_attribute(kStateAttribute, going_on);
  const int rc = co_await op.run(shard_object(id));
  if (rc < 0 && rc != kErrNotFound && rc != kErrCompareFailed) {
    co_return cluster_error(rc, "opening a shard again");
  }
  co_return Status();
}

async::Task<Status> Shards::publish(ShardList next) {
  const std::string before = std::to_string(next.edition);
  ++next.edition;
  WriteOp op(pool_);
  op.require_attribute(kEditionAttribute, before);
  const std::string text = render_shards(next);
  op.write(as_bytes(text));
  op.set_attribute(kEditionAttribute, std::to_string(next.edition));
  const int rc = co_await op.run(kListObject);
  if (rc == kErrCompareFailed) {
    co_return Error(Code::kConflict, "another gateway has changed the list of shards");
  }
  if (rc < 0) co_return cluster_error(rc, "changing the list of shards");
  show(std::move(next));
  co_return Status();
}

}  // namespace strata::ceph_store
