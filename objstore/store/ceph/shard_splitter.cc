// Counts the entries of shards and runs the copy rounds of a split.
#include "objstore/store/ceph/shard_splitter.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "objstore/store/ceph/omap_entries.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr uint64_t kEntriesAtOnce = 1000;
constexpr Duration kGrowthEvery = std::chrono::seconds(5);
constexpr uint64_t kAllCounted = UINT64_MAX;
// The shard is closed when so few commits happened during a round of copying, or after so many
// rounds.
constexpr size_t kFewChanges = 50;
constexpr int kRoundsMax = 20;

async::Task<Status> make_half(const ceph::Pool& pool, std::string object) {
  WriteOp make(pool);
  make.create(true);
  make.set_attribute(kStateAttribute, kOpen);
  const int made = co_await make.run(std::move(object));
  if (made < 0) co_return cluster_error(made, "making a shard");
  co_return Status();
}

// Compare-and-swap of a shard's state. kConflict if the state is not `from` or the shard is gone.
async::Task<Status> set_state(const ceph::Pool& pool, std::string object, std::string from,
                              std::string to) {
  WriteOp op(pool);
  op.require_object();
  op.require_attribute(kStateAttribute, from);
  op.set_attribute(kStateAttribute, to);
  const int rc = co_await op.run(std::move(object));
  if (rc == kErrNotFound || rc == kErrCompareFailed) {
    co_return Error(Code::kConflict, "another gateway divides the shard");
  }
  if (rc < 0) co_return cluster_error(rc, "dividing a shard");
  co_return Status();
}

// Removes the two new shards of an abandoned split.
async::Task<Status> remove_halves(const ceph::Pool& pool, std::string state) {
  for (size_t at = state.find(' '); at != std::string::npos; at = state.find(' ', at + 1)) {
    const uint64_t id =
        parse_u64(state.substr(at + 1, state.find(' ', at + 1) - at - 1)).value_or(0);
    if (id == 0) continue;
    WriteOp remove(pool);
    remove.remove_object();
    const int removed = co_await remove.run(shard_object(id));
    if (removed < 0 && removed != kErrNotFound) {
      co_return cluster_error(removed, "removing what an interrupted division left");
    }
  }
  co_return Status();
}

// Puts entries into the half that they belong to.
class Halves {
 public:
  Halves(const ceph::Pool& pool, const Shard& shard, uint64_t middle)
      : lower_(pool),
        upper_(pool),
        lower_object_(shard_object(shard.lower)),
        upper_object_(shard_object(shard.upper)),
        middle_(middle) {
    lower_.require_object();
    upper_.require_object();
  }
  Status add(Entry entry) {
    TRY_ASSIGN(const Value value, open_value(entry.name, entry.value));
    (value.placement < middle_ ? lower_ : upper_)
        .set(std::move(entry.name), std::move(entry.value));
    return {};
  }
  // Erases from both halves, since it is no longer known which one has the entry.
  void erase(const std::string& name) {
    lower_.erase(name);
    upper_.erase(name);
  }
  async::Task<Status> write() {
    const int lower = co_await lower_.run(lower_object_);
    if (lower < 0) co_return cluster_error(lower, "copying a shard");
    const int upper = co_await upper_.run(upper_object_);
    if (upper < 0) co_return cluster_error(upper, "copying a shard");
    co_return Status();
  }

 private:
  WriteOp lower_;
  WriteOp upper_;
  const std::string lower_object_;
  const std::string upper_object_;
  const uint64_t middle_;
};

}  // namespace

// Keeps the limit well below Ceph's warning threshold for omap entries, 200,000 by default.
ShardSplitter::ShardSplitter(Core& core, uint64_t entries_max)
    : core_(core), entries_max_(entries_max) {
  constexpr uint64_t kEntriesLeast = 100;
  const uint64_t warns =
      core.pool->cluster().setting("osd_deep_scrub_large_omap_object_key_threshold");
  if (warns != 0) entries_max_ = std::min(entries_max, std::max(warns / 3, kEntriesLeast));
}

Result<worker::Step> ShardSplitter::step() {
  more_ = false;
  TRY(core_.run(work()));
  return worker::Step{.bytes = 0, .more = more_, .wait = kGrowthEvery};
}

worker::Progress ShardSplitter::progress() const {
  worker::Progress progress;
  progress.done = splits_;
  progress.unit = "divisions";
  progress.note = fmt::format("{} parts", shards_.load());
  return progress;
}

// Recounts after this server has written an eighth of the limit, since peers add entries too.
bool ShardSplitter::due(const Shard& shard) const {
  return shard.lower != 0 || shard.state != kOpen || *shard.written >= entries_max_ / 8;
}

async::Task<Status> ShardSplitter::work() {
  const std::shared_ptr<const ShardList> list = core_.shards.list();
  shards_ = list->shards.size();
  const Shard* chosen = nullptr;
  for (const Shard& shard : list->shards) {
    if (chosen == nullptr && due(shard)) chosen = &shard;
  }
  const uint64_t counted = next_counted_;
  if (chosen == nullptr && counted != kAllCounted) {
    chosen = &list->of(counted);
    const uint64_t next = end_of(*list, *chosen);
    next_counted_ = next == 0 ? kAllCounted : next;
  }
  if (chosen == nullptr) {
    // A server that gets no requests must learn of splits too: it may be the one that reclaims, or
    // the only one left to finish them.
    Status read = co_await core_.shards.open();
    co_return read;
  }
  more_ = true;
  uint64_t entries = 0;
  if (chosen->lower == 0 && chosen->state == kOpen) {
    // A split temporarily doubles the shard's space.
    more_ = !core_.full;
    if (!more_) co_return Status();
    chosen->written->store(0);
    CO_TRY_ASSIGN(entries, co_await count(*chosen));
    if (entries <= entries_max_) co_return Status();
  }
  std::string name = "shards";
  const Result<std::unique_ptr<store::Lease>> lease =
      co_await core_.coordinator.lease(std::move(name));
  if (!lease.ok()) {
    more_ = false;
    chosen->written->fetch_add(entries);  // keeps the shard due
    if (lease.error().code != Code::kBusy) co_return lease.error();
    co_return Status();
  }
  CO_TRY(co_await split_shard(chosen->id));
  shards_ = core_.shards.list()->shards.size();
  co_return Status();
}

async::Task<Result<uint64_t>> ShardSplitter::count(const Shard& shard) {
  uint64_t entries = 0;
  std::string after;
  while (true) {
    ReadOp op(*core_.pool);
    op.read_names_after(after, kEntriesAtOnce);
    const int rc = co_await op.run(shard.object());
    if (rc == kErrNotFound) co_return uint64_t{0};  // a peer has split it
    if (rc < 0) co_return cluster_error(rc, "counting a shard");
    entries += op.after.size();
    if (!op.more || op.after.empty()) co_return entries;
    after = op.after.back().name;
  }
}

async::Task<Result<std::optional<ShardSplitter::Split>>> ShardSplitter::announce(uint64_t id) {
  std::optional<Split> split;
  // Read the list first and replace it last, so that a concurrent split is detected.
  CO_TRY(co_await core_.shards.open());
  ShardList next = *core_.shards.list();
  const auto shard = std::ranges::find(next.shards, id, &Shard::id);
  if (shard == next.shards.end()) co_return std::move(split);
  ReadOp read_state(*core_.pool);
  read_state.read_attributes();
  const int rc = co_await read_state.run(shard->object());
  if (rc == kErrNotFound) {
    CO_TRY(co_await core_.shards.publish(with_halves(next, id)));
    co_return std::move(split);
  }
  if (rc < 0) co_return cluster_error(rc, "dividing a shard");
  if (next.shards.size() >= kShardsMax)
    co_return Error(Code::kTooLarge, "there are too many shards");
  // The number of a client is below 2^48.
  shard->lower = (core_.coordinator.number() << 16U) + ++last_half_;
  shard->upper = (core_.coordinator.number() << 16U) + ++last_half_;
  const std::string halves = fmt::format("{} {}", shard->lower, shard->upper);
  split.emplace();
  split->abandoned = read_state.attributes[kStateAttribute];
  split->splitting = std::string(kSplitting) + halves;
  split->closed = std::string(kClosed) + halves;
  split->shard = *shard;
  split->middle = middle_of(next, *shard);
  CO_TRY(co_await set_state(*core_.pool, shard->object(), split->abandoned, split->splitting));
  CO_TRY(co_await core_.shards.publish(std::move(next)));
  co_return std::move(split);
}

async::Task<Status> ShardSplitter::split_shard(uint64_t id) {
  CO_TRY_ASSIGN(const std::optional<Split> split, co_await announce(id));
  if (!split) co_return Status();
  log::info("cluster.shard", {{"dividing", id}});
  const Status copied = co_await copy(*split);
  if (!copied.ok()) {
    if (copied.error().code == Code::kConflict) {
      CO_TRY(co_await remove_halves(*core_.pool, split->splitting));
    }
    co_return copied;
  }
  const Status published = co_await core_.shards.publish(with_halves(*core_.shards.list(), id));
  // A server that waited for the split may have published the list first.
  if (!published.ok() && published.error().code != Code::kConflict) co_return published;
  ++splits_;
  log::info("cluster.shard", {{"divided", id}, {"shards", core_.shards.list()->shards.size()}});
  co_return Status();
}

async::Task<Status> ShardSplitter::copy(const Split& split) {
  const ceph::Pool& pool = *core_.pool;
  const std::string source = split.shard.object();
  if (split.abandoned != kOpen) CO_TRY(co_await remove_halves(pool, split.abandoned));
  CO_TRY(co_await make_half(pool, shard_object(split.shard.lower)));
  CO_TRY(co_await make_half(pool, shard_object(split.shard.upper)));
  CO_TRY(co_await copy_all(split));
  for (int round = 0; round < kRoundsMax; ++round) {
    CO_TRY_ASSIGN(const size_t changes, co_await copy_changes(split, split.splitting));
    if (changes <= kFewChanges) break;
  }
  CO_TRY(co_await set_state(pool, source, split.splitting, split.closed));
  CO_TRY(co_await copy_changes(split, split.closed));
  WriteOp remove(pool);
  remove.require_object();
  remove.require_attribute(kStateAttribute, split.closed);
  remove.remove_object();
  const int removed = co_await remove.run(source);
  if (removed == kErrCompareFailed)
    co_return Error(Code::kConflict, "the shard was closed for too long");
  if (removed < 0) co_return cluster_error(removed, "dividing a shard");
  co_return Status();
}

async::Task<Status> ShardSplitter::copy_all(const Split& split) {
  std::string after;
  while (true) {
    ReadOp op(*core_.pool);
    op.read_after(after, std::string(), kEntriesAtOnce);
    const int rc = co_await op.run(split.shard.object());
    if (rc < 0) co_return cluster_error(rc, "copying a shard");
    if (op.after.empty()) co_return Status();
    after = op.after.back().name;
    Halves halves(*core_.pool, split.shard, split.middle);
    for (Entry& entry : op.after) {
      if (entry.name.front() == kChangeKind) continue;
      CO_TRY(halves.add(std::move(entry)));
    }
    CO_TRY(co_await halves.write());
    if (!op.more) co_return Status();
  }
}

async::Task<Result<size_t>> ShardSplitter::copy_changes(const Split& split, std::string state) {
  const std::string start(1, kChangeKind);
  size_t changes = 0;
  while (true) {
    ReadOp op(*core_.pool);
    op.read_after(start, start, kEntriesAtOnce);
    const int rc = co_await op.run(split.shard.object());
    if (rc < 0) co_return cluster_error(rc, "copying a shard's changes");
    if (op.after.empty()) co_return changes;
    std::set<std::string> changed;
    WriteOp done(*core_.pool);
    done.require_object();
    done.require_attribute(kStateAttribute, state);
    for (Entry& entry : op.after) {
      CO_TRY_ASSIGN(std::vector<std::string> names, names_of(entry.value));
      for (std::string& name : names) changed.insert(std::move(name));
      done.erase(std::move(entry.name));
    }
    for (auto next = changed.begin(); next != changed.end();) {
      std::vector<std::string> names;
      for (; next != changed.end() && names.size() < kEntriesAtOnce; ++next) names.push_back(*next);
      CO_TRY(co_await copy_named(split, std::move(names)));
    }
    // An entry that changed again after it was read has a newer log entry.
    const int forgotten = co_await done.run(split.shard.object());
    if (forgotten == kErrCompareFailed) {
      co_return Error(Code::kConflict, "another gateway divides the shard");
    }
    if (forgotten < 0) co_return cluster_error(forgotten, "copying a shard's changes");
    changes += op.after.size();
    if (!op.more) co_return changes;
  }
}

async::Task<Status> ShardSplitter::copy_named(const Split& split, std::vector<std::string> names) {
  ReadOp op(*core_.pool);
  op.read_named(names);
  const int rc = co_await op.run(split.shard.object());
  if (rc < 0) co_return cluster_error(rc, "copying a shard's changes");
  Halves halves(*core_.pool, split.shard, split.middle);
  for (const std::string& name : names) halves.erase(name);
  for (Entry& entry : op.named) CO_TRY(halves.add(std::move(entry)));
  Status written = co_await halves.write();
  co_return written;
}

}  // namespace strata::ceph_store
