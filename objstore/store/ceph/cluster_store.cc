// Row reads, scans and commits as RADOS operations on index shards.
#include "objstore/store/ceph/cluster_store.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/net/ceph/health.h"
#include "objstore/store/ceph/blob_reader.h"
#include "objstore/store/ceph/blob_writer.h"
#include "objstore/store/ceph/core.h"
#include "objstore/store/ceph/data_pool.h"
#include "objstore/store/ceph/merged_rows.h"
#include "objstore/store/ceph/omap_entries.h"
#include "objstore/store/ceph/peer_queries.h"
#include "objstore/store/ceph/rados_ops.h"
#include "objstore/store/ceph/reclaimer.h"
#include "objstore/store/ceph/shard_splitter.h"
#include "objstore/store/ceph/status_monitor.h"
#include "objstore/store/move_placement.h"

namespace strata::ceph_store {
namespace {

using async::Task;

// How long a request waits for a shard that is being split.
constexpr Duration kSplitTimeout = std::chrono::seconds(60);

Status check_mutation(const store::Mutation& mutation) {
  if (mutation.puts.size() + mutation.deletes.size() > store::kMutationRowsMax) {
    return Error(Code::kTooLarge, "too many rows in one commit");
  }
  for (const store::Mutation::Put& put : mutation.puts) {
    if (put.key.empty() || put.key.size() > store::kRowKeyBytesMax) {
      return Error(Code::kTooLarge, fmt::format("a row's key has 1 to {} bytes, not {}",
                                                store::kRowKeyBytesMax, put.key.size()));
    }
    if (put.value.size() > store::kRowValueBytesMax) {
      return Error(Code::kTooLarge, fmt::format("a row's value has at most {} bytes, not {}",
                                                store::kRowValueBytesMax, put.value.size()));
    }
  }
  return {};
}

BodyWriter& body_of(const std::shared_ptr<store::BlobWriter>& writer) {
  return static_cast<BodyWriter&>(*writer);
}

// The commit as one operation on its shard.
class CommitOp {
 public:
  CommitOp(std::shared_ptr<ceph::PoolConnection> connection, const Shard& shard, uint64_t placement,
           uint64_t sequence)
      : op_(std::move(connection)),
        placement_(placement),
        sequence_(sequence),
        logs_changes_(shard.state.starts_with(kSplitting)) {
    op_.require_object();
    op_.require_attribute(kStateAttribute, shard.state);
  }

  void add(const store::Mutation& mutation, uint64_t peer) {
    for (const store::Mutation::Seen& seen : mutation.seen) {
      const std::string name = row_name(seen.key);
      op_.require_entry(name, seen.row ? seal_value(name, {placement_, seen.row->sequence.value(),
                                                           seen.row->value})
                                       : std::string());
    }
    for (const std::string& key : mutation.deletes) erase(row_name(key));
    for (const store::Mutation::Put& put : mutation.puts) set(row_name(put.key), put.value);
    for (const std::shared_ptr<store::BlobWriter>& writer : mutation.adopts) {
      const BodyWriter& body = body_of(writer);
      if (body.ref().in_index) {
        set(body_name(placement_, body.ref().id), body.small_bytes());
      } else {
        set(blob_name(kOwnedKind, body.ref().id), std::to_string(body.ref().size_bytes));
      }
    }
    // A tombstone's value is the number of bytes to remove; 0 for an inline blob.
    for (const store::BlobRef& blob : mutation.drops) {
      set(blob_name(kDroppedKind, blob.id), std::to_string(blob.in_index ? 0 : blob.size_bytes));
    }
    if (logs_changes_) {
      std::string name = fmt::format("{}{:016x}{:016x}", kChangeKind, peer, sequence_);
      op_.set(std::move(name), changes_);
    }
  }

  [[nodiscard]] WriteOp& operation() noexcept { return op_; }
  [[nodiscard]] uint64_t entries() const noexcept { return entries_; }

 private:
  void set(std::string name, std::string_view value) {
    log_change(name);
    std::string sealed = seal_value(name, {placement_, sequence_, value});
    op_.set(std::move(name), std::move(sealed));
    ++entries_;
  }
  void erase(std::string name) {
    log_change(name);
    op_.erase(std::move(name));
  }
  void log_change(const std::string& name) {
    if (logs_changes_) append_name(changes_, name);
  }

  WriteOp op_;
  const uint64_t placement_;
  const uint64_t sequence_;
  const bool logs_changes_;
  std::string changes_;
  uint64_t entries_ = 0;
};

}  // namespace

ClusterStore::ClusterStore(ClusterStoreOptions options, std::unique_ptr<Core> core)
    : options_(std::move(options)),
      core_(std::move(core)),
      peer_queries_(std::make_unique<CephPeerQueries>(*core_)),
      status_(std::make_unique<StatusMonitor>(*core_, options_.volume_pool)),
      reclaimer_(std::make_unique<Reclaimer>(*core_)),
      splitter_(std::make_unique<ShardSplitter>(*core_, options_.shard_entries_max)) {
  announce_data_pool_support(core_->coordinator);
}

Result<std::unique_ptr<ClusterStore>> ClusterStore::open(ClusterStoreOptions options,
                                                         async::BlockingPool& blocking,
                                                         const io::Clock& clock) {
  TRY_ASSIGN(std::unique_ptr<ceph::Pool> pool, open_pool(options.pool));
  const std::string advice =
      fmt::format("use a replicated pool with it: --store ceph:POOL --data-pool {}", options.pool);
  TRY(ceph::check_replicated(pool->cluster(), options.pool, advice));
  TRY_ASSIGN(std::unique_ptr<async::LoopThread> thread, async::LoopThread::start("cluster"));
  auto core =
      std::make_unique<Core>(std::move(pool), blocking, std::move(thread), clock, options.memory);
  TRY(core->run(core->shards.open()));
  std::unique_ptr<ClusterStore> store(new ClusterStore(std::move(options), std::move(core)));
  TRY(store->core_->coordinator.join());
  TRY(configure_data_pool(*store->core_, store->options_.data_pool));
  TRY(store->status_->start());
  return store;
}

ClusterStore::~ClusterStore() {
  status_->stop();
  core_->background.drain();
  // If the cluster does not respond, a peer cleans up after this server.
  if (core_->coordinator.number() != 0 && core_->pool->now()->responsive) {
    core_->run_later([this] { return core_->names.close(); });
    core_->background.drain();
  }
  core_->coordinator.leave();
  core_->background.drain();
}

store::Coordinator* ClusterStore::coordinator() noexcept {
  return &core_->coordinator;
}

Task<Status> ClusterStore::admit() {
  return core_->coordinator.admit();
}

store::Sequence ClusterStore::next_stamp() {
  return store::Sequence(core_->next_sequence());
}

Task<Result<std::optional<store::Row>>> ClusterStore::get(std::string placement, std::string key) {
  using Found = std::optional<store::Row>;
  CO_TRY(core_->check_serves());
  const uint64_t hash = hash_of(placement);
  const std::string name = row_name(key);
  const std::string bodies = bodies_of(hash);
  const Deadline end = Deadline::after(kSplitTimeout);
  while (!end.passed(std::chrono::steady_clock::now())) {
    const std::shared_ptr<const ShardList> list = core_->shards.list();
    const Shard& shard = list->of(hash);
    ReadOp op(*core_->pool);
    op.read_named({name});
    // Prefetch the small blob, which the reader of a row usually wants next.
    op.read_after(bodies, bodies, 1);
    const int rc = co_await op.run(shard.object());
    if (rc == kErrNotFound) {
      CO_TRY(co_await core_->shards.refresh(list, shard));
      continue;
    }
    if (rc < 0) co_return cluster_error(rc, "reading a row");
    if (op.named.empty()) co_return Found();
    const Result<Value> value = open_value(name, op.named.front().value);
    if (!value.ok()) {
      ++core_->corrupt_found;
      co_return value.error();
    }
    for (const Entry& body : op.after) {
      const std::optional<store::BlobId> blob = blob_of(body.name);
      const Result<Value> bytes = open_value(body.name, body.value);
      if (blob && bytes.ok()) core_->small_bodies.put(*blob, std::string(bytes->bytes));
    }
    co_return Found(
        store::Row{std::move(key), std::string(value->bytes), store::Sequence(value->sequence)});
  }
  co_return Error(Code::kBusy, "the shard is being divided for too long; try again");
}

Task<Result<std::vector<store::Row>>> ClusterStore::scan(store::ScanRequest request) {
  if (request.rows_max == 0 || request.rows_max > store::kScanRowsMax) {
    co_return Error(Code::kInvalidArgument, "that many rows cannot be asked for at once");
  }
  CO_TRY(core_->check_serves());
  const Deadline end = Deadline::after(kSplitTimeout);
  while (!end.passed(std::chrono::steady_clock::now())) {
    const std::shared_ptr<const ShardList> list = core_->shards.list();
    MergedRows merged(*core_, *list, request);
    Result<std::vector<store::Row>> rows = co_await merged.read();
    const Shard* const gone = merged.gone();
    if (gone == nullptr) co_return std::move(rows);
    CO_TRY(co_await core_->shards.refresh(list, *gone));
  }
  co_return Error(Code::kBusy, "a shard is being divided for too long; try again");
}

Task<Result<std::unique_ptr<store::BlobWriter>>> ClusterStore::create_blob(
    std::string placement, std::optional<uint64_t> expected_bytes) {
  CO_TRY(core_->check_serves());
  const bool small = expected_bytes && *expected_bytes <= kSmallBytesMax;
  const bool own =
      !options_.own_placements.empty() && placement.starts_with(options_.own_placements);
  const bool forced = own && placement == options_.forced_placement;
  if (core_->full && !(small && own) && !forced) co_return no_space_error();
  // Get the connection first: a blob id is valid only on the connection it was allocated for.
  std::shared_ptr<ceph::PoolConnection> connection = core_->pool->now();
  store::BlobId blob;
  if (small) {
    blob = core_->names.next_small();
  } else {
    CO_TRY_ASSIGN(blob, co_await core_->names.next());
    if (core_->has_data_pool && !forced) blob = for_data_pool(blob);
    CO_TRY(co_await open_body_pool(*core_, connection, blob));
  }
  co_return std::unique_ptr<store::BlobWriter>(std::make_unique<BodyWriter>(
      *core_, std::move(connection), hash_of(placement), blob, expected_bytes,
      forced ? ceph::ObjectKind::kRecord : how_kept(blob)));
}

Task<Result<std::unique_ptr<async::ByteSource>>> ClusterStore::read_blob(std::string placement,
                                                                         store::BlobRef blob,
                                                                         uint64_t offset,
                                                                         uint64_t length) {
  return read_body(*core_, hash_of(placement), blob, offset, length);
}

Task<Result<store::Sequence>> ClusterStore::commit(store::Mutation mutation) {
  const store::CommitCount::Guard during(commits_);
  if (mutation.placement != store::kMovePlacement) CO_TRY(check_accepts_changes());
  CO_TRY(check_mutation(mutation));
  CO_TRY(core_->check_serves());
  const uint64_t hash = hash_of(mutation.placement);
  std::shared_ptr<ceph::PoolConnection> connection = core_->pool->now();
  for (const std::shared_ptr<store::BlobWriter>& writer : mutation.adopts) {
    const BodyWriter& body = body_of(writer);
    CHECK(body.finished() && body.placement() == hash,
          "a commit owns finished blobs of its own placement");
    // Others may have removed what was written before this process was fenced.
    if (body.connection() != connection) co_return cluster_error(kErrBlocklisted, {});
  }
  const Deadline end = Deadline::after(kSplitTimeout);
  while (!end.passed(std::chrono::steady_clock::now())) {
    const std::shared_ptr<const ShardList> list = core_->shards.list();
    const Shard& shard = list->of(hash);
    const uint64_t sequence = core_->next_sequence();
    CommitOp commit(connection, shard, hash, sequence);
    commit.add(mutation, core_->coordinator.number());
    const int rc = co_await commit.operation().run(shard.object());
    if (rc >= 0) {
      for (const std::shared_ptr<store::BlobWriter>& writer : mutation.adopts) {
        body_of(writer).keep(true);
      }
      shard.written->fetch_add(commit.entries(), std::memory_order_relaxed);
      co_return store::Sequence(sequence);
    }
    if (rc != kErrNotFound && rc != kErrCompareFailed) {
      // The commit may have been applied despite the error.
      for (const std::shared_ptr<store::BlobWriter>& writer : mutation.adopts) {
        body_of(writer).keep(false);
      }
      co_return cluster_error(rc, "committing a change");
    }
    CO_TRY_ASSIGN(const bool moved, co_await core_->shards.refresh(list, shard));
    if (!moved) {
      co_return Error(Code::kBusy, store::kReasonRaced,
                      "another server has changed the same key; try again");
    }
  }
  co_return Error(Code::kBusy, "the shard is being divided for too long; try again");
}

// A wrong guess costs about as much as two reads.
bool ClusterStore::probably_new() noexcept {
  constexpr uint32_t kTryAgainEvery = 64;
  return new_keys_ >= 0 || ++asked_ % kTryAgainEvery == 0;
}

void ClusterStore::learn(bool was_new) noexcept {
  constexpr int kMost = 20;
  const int now = new_keys_ + (was_new ? 1 : -3);
  new_keys_ = std::clamp(now, -kMost, kMost);
}

std::unique_ptr<store::ReadPin> ClusterStore::pin() {
  return core_->readers.pin();
}

store::StoreStatus ClusterStore::status() const {
  store::StoreStatus status = status_->now();
  status.corrupt_found = core_->corrupt_found;
  return status;
}

std::vector<worker::Job> ClusterStore::workers() {
  return {{reclaimer_.get(), 0}, {splitter_.get(), 0}};
}

}  // namespace strata::ceph_store
