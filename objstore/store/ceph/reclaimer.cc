// Scans the shards for dropped blobs, and the id ranges of dead servers for orphans.
#include "objstore/store/ceph/reclaimer.h"

#include <algorithm>
#include <set>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/runtime/async/when_all.h"
#include "objstore/store/ceph/data_pool.h"
#include "objstore/store/ceph/omap_entries.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr const char* kMomentTopic = "moment";
constexpr const char* kLeftTopic = "left";
constexpr uint64_t kDroppedAtOnce = 1000;
constexpr uint64_t kReclaimedAtOnce = 32;
constexpr Duration kPollEvery = std::chrono::milliseconds(200);
constexpr Duration kReclaimEvery = std::chrono::seconds(5);
constexpr Duration kOtherReclaims = std::chrono::seconds(30);
constexpr Duration kDeadEvery = std::chrono::seconds(60);
constexpr uint64_t kNamesAtOnce = 128;
// Stripe writes start in order, a few at a time, so no stripe exists after this many missing ones.
constexpr uint64_t kStripesProbed = 4;

uint64_t stripes_of(uint64_t bytes) noexcept {
  return (bytes + kStripeBytes - 1) / kStripeBytes;
}

// The first hash of the next shard, if there is one.
std::optional<uint64_t> shard_after(const ShardList& list, const Shard& shard) noexcept {
  const uint64_t end = end_of(list, shard);
  return end == 0 ? std::nullopt : std::optional(end);
}

// The blob ids that a server may have built from the counter values [first, last).
std::vector<store::BlobId> blobs_named(uint64_t peer, uint64_t first, uint64_t last,
                                       bool has_data_pool) {
  std::vector<store::BlobId> blobs;
  for (uint64_t count = first; count < last; ++count) {
    blobs.push_back(make_blob_id(peer, count));
    if (has_data_pool) blobs.push_back(for_data_pool(blobs.back()));
  }
  return blobs;
}

// Removes an orphaned blob. Its length is unknown, so its stripes are probed.
async::Task<Status> remove_unowned(Core& core, store::BlobId blob) {
  for (uint64_t first = 0;; first += kStripesProbed) {
    CO_TRY_ASSIGN(const uint64_t removed,
                  co_await remove_stripes(core, blob, first, first + kStripesProbed));
    if (removed == 0) co_return Status();
  }
}

}  // namespace

Reclaimer::Reclaimer(Core& core) : core_(core) {
  core_.coordinator.reply(
      kMomentTopic, [this](const std::string&) { return std::to_string(core_.readers.mark()); });
  core_.coordinator.reply(kLeftTopic, [this](const std::string& query) {
    return core_.readers.respond(query, core_.coordinator.number());
  });
}

Result<worker::Step> Reclaimer::step() {
  next_ = worker::Step{.bytes = 0, .more = false, .wait = kReclaimEvery};
  TRY(core_.run(work()));
  return next_;
}

worker::Progress Reclaimer::progress() const {
  worker::Progress progress;
  progress.done = removed_;
  progress.unit = "bodies";
  progress.pass_finished_ms = finished_ms_;
  progress.note = elsewhere_ ? "another server of this pool does it" : "";
  return progress;
}

async::Task<Status> Reclaimer::work() {
  if (!lease_ || !lease_->held()) {
    lease_.reset();
    std::string name = "reclaim";
    Result<std::unique_ptr<store::Lease>> lease = co_await core_.coordinator.lease(std::move(name));
    elsewhere_ = !lease.ok() && lease.error().code == Code::kBusy;
    if (elsewhere_) {
      next_.wait = kOtherReclaims;
      co_return Status();
    }
    if (!lease.ok()) co_return std::move(lease).error();
    lease_ = std::move(*lease);
    dropped_.clear();
  }
  const SteadyTime now = std::chrono::steady_clock::now();
  if (woken_.exchange(false) || now - looked_for_dead_ >= kDeadEvery) {
    looked_for_dead_ = now;
    CO_TRY(co_await find_dead());
  }
  if (dropped_.empty()) {
    moments_.clear();
    CO_TRY(co_await find_dropped());
    if (dropped_.empty()) {
      finished_ms_ = core_.clock.wall_now().time_since_epoch().count();
      co_return Status();
    }
  }
  // Also true after a step that failed midway, or in which this server missed its own query.
  if (!moments_.contains(core_.coordinator.number())) {
    std::string topic = kMomentTopic;
    CO_TRY_ASSIGN(moments_, co_await core_.coordinator.ask(std::move(topic), std::string()));
  }
  CO_TRY_ASSIGN(const bool known, co_await exclude_pinned());
  if (!known) {
    next_.wait = kPollEvery;
    co_return Status();
  }
  CO_TRY(co_await remove_dropped());
  next_.more = next_hash_.has_value();
  if (!next_.more) finished_ms_ = core_.clock.wall_now().time_since_epoch().count();
  co_return Status();
}

async::Task<Status> Reclaimer::find_dropped() {
  const std::shared_ptr<const ShardList> list = core_.shards.list();
  const std::string start(1, kDroppedKind);
  if (!next_hash_) next_hash_ = 0;
  while (next_hash_ && dropped_.size() < kDroppedAtOnce) {
    const Shard& shard = list->of(*next_hash_);
    ReadOp op(*core_.pool);
    op.read_after(std::max(start, after_), start, kDroppedAtOnce);
    const int rc = co_await op.run(shard.object());
    if (rc == kErrNotFound) {
      // It was split: the next pass has its halves.
      CO_TRY(co_await core_.shards.refresh(list, shard));
    } else if (rc < 0) {
      co_return cluster_error(rc, "looking for dropped bodies");
    }
    for (const Entry& entry : op.after) {
      const std::optional<store::BlobId> blob = blob_of(entry.name);
      const Result<Value> value = open_value(entry.name, entry.value);
      if (!blob || !value.ok()) {
        ++core_.corrupt_found;
        continue;
      }
      dropped_.push_back({value->placement, *blob, parse_u64(value->bytes).value_or(0)});
    }
    after_ = op.after.size() == kDroppedAtOnce ? op.after.back().name : std::string();
    if (after_.empty()) next_hash_ = shard_after(*list, shard);
  }
  co_return Status();
}

async::Task<Result<bool>> Reclaimer::exclude_pinned() {
  BlobSet blobs;
  for (const Dropped& dropped : dropped_) blobs.insert(dropped.blob);
  std::string topic = kLeftTopic;
  std::string text = ReadTracker::encode_query(moments_, blobs);
  CO_TRY_ASSIGN(const auto responses,
                co_await core_.coordinator.ask(std::move(topic), std::move(text)));
  const uint64_t own = core_.coordinator.number();
  if (!moments_.contains(own) || !responses.contains(own)) co_return false;
  // A server without a response has left or was fenced, so it reads nothing.
  BlobSet read;
  for (const auto& [peer, response] : responses) {
    std::optional<BlobSet> needed = ReadTracker::needed(response);
    if (!needed) co_return false;
    read.merge(*needed);
  }
  std::erase_if(dropped_, [&read](const Dropped& one) { return read.contains(one.blob); });
  co_return true;
}

async::Task<Status> Reclaimer::remove_one(const Dropped& dropped) {
  CO_TRY(co_await remove_stripes(core_, dropped.blob, 0, stripes_of(dropped.size_bytes)));
  const bool small = dropped.size_bytes == 0;
  while (true) {
    const std::shared_ptr<const ShardList> list = core_.shards.list();
    const Shard& shard = list->of(dropped.placement);
    WriteOp op(*core_.pool);
    op.require_object();
    // Leave a shard alone during a split: only commits log their changes.
    op.require_attribute(kStateAttribute, kOpen);
    op.erase(small ? body_name(dropped.placement, dropped.blob)
                   : blob_name(kOwnedKind, dropped.blob));
    op.erase(blob_name(kDroppedKind, dropped.blob));
    const int rc = co_await op.run(shard.object());
    if (rc >= 0) break;
    if (rc == kErrCompareFailed) co_return Status();  // found again later
    if (rc != kErrNotFound) co_return cluster_error(rc, "removing a dropped body");
    CO_TRY(co_await core_.shards.refresh(list, shard));
  }
  ++removed_;
  co_return Status();
}

async::Task<Status> Reclaimer::remove_dropped() {
  const std::vector<Dropped> all = std::exchange(dropped_, {});
  for (size_t first = 0; first < all.size(); first += kReclaimedAtOnce) {
    std::vector<async::Task<Status>> tasks;
    for (size_t i = first; i < std::min(all.size(), first + kReclaimedAtOnce); ++i) {
      tasks.push_back(remove_one(all[i]));
    }
    const std::vector<Status> outcomes = co_await async::when_all(std::move(tasks));
    for (const Status& outcome : outcomes) CO_TRY(outcome);
  }
  co_return Status();
}

// A dead server has a registration but no longer watches.
async::Task<Status> Reclaimer::find_dead() {
  ReadOp op(*core_.pool);
  op.read_after(std::string(), std::string(), kNamesAtOnce);
  const int rc = co_await op.run(CephCoordinator::kObject);
  if (rc < 0) co_return cluster_error(rc, "looking for dead gateways");
  if (op.after.size() < 2) co_return Status();
  // Ask after reading the registrations, so that new peers respond too. Silent ones are fenced.
  std::string topic = kMomentTopic;
  CO_TRY_ASSIGN(const auto alive, co_await core_.coordinator.ask(std::move(topic), std::string()));
  for (const Entry& entry : op.after) {
    const uint64_t peer = peer_of(entry.name);
    // Skip this server: it is silent while its watch is lost, but is not fenced and still writes.
    if (peer == 0 || peer == core_.coordinator.number() || alive.contains(peer)) continue;
    CO_TRY_ASSIGN(Registration left, parse_registration(entry.value));
    CO_TRY(co_await clean_after(peer, std::move(left)));
  }
  co_return Status();
}

async::Task<Status> Reclaimer::clean_after(uint64_t peer, Registration left) {
  // The dead server may have used a data pool that this server does not know yet.
  const auto find = [this] { return find_data_pool(core_, *core_.pool->now()); };
  CO_TRY_ASSIGN(const std::string data_pool, co_await core_.blocking.run(find));
  for (uint64_t first = left.first_blob; first < left.last_blob; first += kNamesAtOnce) {
    const uint64_t last = std::min(left.last_blob, first + kNamesAtOnce);
    const std::vector<store::BlobId> blobs = blobs_named(peer, first, last, !data_pool.empty());
    std::vector<std::string> names;
    names.reserve(blobs.size());
    for (const store::BlobId& blob : blobs) names.push_back(blob_name(kOwnedKind, blob));
    std::set<std::string> owned;
    const std::shared_ptr<const ShardList> list = core_.shards.list();
    for (const Shard& shard : list->shards) {
      ReadOp op(*core_.pool);
      op.read_named(names);
      const int rc = co_await op.run(shard.object());
      // The shard is being split: retry later.
      if (rc == kErrNotFound) co_return Status();
      if (rc < 0) co_return cluster_error(rc, "looking for a dead gateway's bodies");
      for (const Entry& entry : op.named) owned.insert(entry.name);
    }
    std::vector<async::Task<Status>> removals;
    for (const store::BlobId& blob : blobs) {
      if (owned.contains(blob_name(kOwnedKind, blob))) continue;
      removals.push_back(remove_unowned(core_, blob));
    }
    const std::vector<Status> removed = co_await async::when_all(std::move(removals));
    for (const Status& one : removed) CO_TRY(one);
  }
  WriteOp op(*core_.pool);
  op.erase(registration_name(peer));
  const int rc = co_await op.run(CephCoordinator::kObject);
  if (rc < 0) co_return cluster_error(rc, "forgetting a dead gateway");
  log::info("cluster.cleaned", {{"gateway", peer}});
  co_return Status();
}

}  // namespace strata::ceph_store
