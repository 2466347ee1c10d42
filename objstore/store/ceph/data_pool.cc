// Records and opens the data pool, and keeps out servers too old to support one.
#include "objstore/store/ceph/data_pool.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include "common/net/ceph/data_pool.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

// The highest bit of the server's number, which is below 2^48.
constexpr size_t kDataPoolByte = sizeof(uint64_t);
constexpr std::byte kDataPoolBit{0x80};
constexpr const char* kDataPoolTopic = "data-pool";
constexpr std::string_view kKnowsDataPools = "known";
constexpr int kMarkTriesMax = 10;

// An older server would take bodies in the data pool for lost.
async::Task<Status> check_all_know_data_pools(Core& core) {
  std::string topic = kDataPoolTopic;
  CO_TRY_ASSIGN(const auto responses,
                co_await core.coordinator.ask(std::move(topic), std::string()));
  const auto knows = [](const auto& one) { return one.second == kKnowsDataPools; };
  if (std::ranges::all_of(responses, knows)) co_return Status();
  co_return Error(Code::kConflict,
                  "a server of this pool is of a version without data pools: upgrade all servers "
                  "first, and add --data-pool then");
}

// Publishes version 2 of the shard list, with which older servers refuse to start.
async::Task<Status> exclude_older_peers(Core& core) {
  Status published;
  for (int tries = 0; tries < kMarkTriesMax; ++tries) {
    CO_TRY(co_await core.shards.open());
    ShardList next = *core.shards.list();
    if (std::exchange(next.with_data_pool, true)) co_return Status();
    published = co_await core.shards.publish(std::move(next));
    if (published.ok() || published.error().code != Code::kConflict) break;
  }
  co_return published;
}

async::Task<Status> record_data_pool(Core& core, std::string name) {
  // Finds out whether this user may write there.
  WriteOp trial(*core.pool);
  trial.kept(ceph::ObjectKind::kDataInDataPool);
  trial.remove_object();
  const int tried = co_await trial.run(stripe_object(store::BlobId(), 0));
  if (tried < 0 && tried != kErrNotFound) {
    co_return cluster_error(tried, "writing to the data pool " + name);
  }
  CO_TRY(co_await check_all_know_data_pools(core));
  CO_TRY(co_await exclude_older_peers(core));
  // Check again: an older server may have started in between.
  CO_TRY(co_await check_all_know_data_pools(core));
  WriteOp op(*core.pool);
  op.create(true);
  op.set_attribute(ceph::kDataPoolAttribute, name);
  const int rc = co_await op.run(ceph::kDataPoolObject);
  // A peer may have won the race: the caller compares.
  if (rc < 0 && rc != -EEXIST) co_return cluster_error(rc, "recording the data pool");
  co_return Status();
}

}  // namespace

ceph::ObjectKind how_kept(const store::BlobId& blob) noexcept {
  return blob == for_data_pool(blob) ? ceph::ObjectKind::kDataInDataPool : ceph::ObjectKind::kData;
}

store::BlobId for_data_pool(store::BlobId blob) noexcept {
  blob.bytes[kDataPoolByte] |= kDataPoolBit;
  return blob;
}

void announce_data_pool_support(CephCoordinator& coordinator) {
  coordinator.reply(kDataPoolTopic,
                    [](const std::string&) { return std::string(kKnowsDataPools); });
}

Status configure_data_pool(Core& core, const std::string& wanted) {
  const std::shared_ptr<ceph::PoolConnection> connection = core.pool->now();
  TRY_ASSIGN(std::string recorded, find_data_pool(core, *connection));
  if (recorded.empty() && !wanted.empty()) {
    TRY(ceph::open_data_pool(*connection, wanted));
    TRY(core.run(record_data_pool(core, wanted)));
    TRY_ASSIGN(recorded, find_data_pool(core, *connection));
  }
  if (wanted.empty() || wanted == recorded) return {};
  return Error(Code::kConflict,
               fmt::format("the pool {} has its data in the pool {}, not in {}, and that cannot be "
                           "changed: leave out --data-pool",
                           core.pool->name(), recorded, wanted));
}

Result<std::string> find_data_pool(Core& core, ceph::PoolConnection& connection) {
  TRY_ASSIGN(std::string name, ceph::data_pool_of(*connection.cluster, core.pool->name()));
  if (name.empty()) return name;
  const Status opened = ceph::open_data_pool(connection, name);
  if (!opened.ok() && opened.error().code == Code::kNotFound) {
    return Error(Code::kIo, fmt::format("the pool {} has its data in the pool {}, which is gone: "
                                        "restore it, or give it that name again",
                                        core.pool->name(), name));
  }
  TRY(opened);
  core.has_data_pool = true;
  return name;
}

async::Task<Status> open_body_pool(Core& core, std::shared_ptr<ceph::PoolConnection> connection,
                                   store::BlobId blob) {
  if (how_kept(blob) == ceph::ObjectKind::kData || connection->data_handle != nullptr)
    co_return Status();
  const auto find = [&core, &connection] { return find_data_pool(core, *connection); };
  CO_TRY_ASSIGN(const std::string name, co_await core.blocking.run(find));
  if (name.empty()) co_return cluster_error(kErrNotFound, "looking for the data pool");
  co_return Status();
}

}  // namespace strata::ceph_store
