// Opens and pools Ceph connections, and detects fencing and full pools.
#include "blockdev/volume/rbd/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <set>
#include <utility>

#include "blockdev/volume/rbd/settings.h"
#include "common/net/ceph/data_pool.h"
#include "common/net/ceph/health.h"

namespace strata::rbd {
namespace {

// Ceph's EBLOCKLISTED, returned to a fenced client.
constexpr int kFencedError = -ESHUTDOWN;

// Ceph settings that minimize the thread switches per request.
constexpr auto kLinkPreferences = std::to_array<ceph::Preference>({
    // Send requests on the ring's thread, not on one of librbd's.
    {"rbd_non_blocking_aio", "true", "false"},
    // That thread must never be throttled. The protocols' buffers bound what is in flight.
    {"objecter_inflight_ops", "1024", "0"},
    {"objecter_inflight_op_bytes", "104857600", "0"},
});
// Responses are handled in order anyway: two threads only wake each other.
constexpr ceph::Preference kOneThread{"librados_thread_count", "2", "1"};
// To open an image whose data pool is gone, librbd blocks one thread until another has answered it.
constexpr ceph::Preference kSpareThreads{"librados_thread_count", "2", "8"};

}  // namespace

Result<std::shared_ptr<Connection>> Connection::open(const std::string& pool,
                                                     std::shared_ptr<ceph::Cluster> cluster,
                                                     Threads threads) {
  TRY_ASSIGN(const RbdFunctions* const api, rbd_functions());
  if (cluster == nullptr) {
    std::vector preferences(kLinkPreferences.begin(), kLinkPreferences.end());
    preferences.push_back(threads == Threads::kOne ? kOneThread : kSpareThreads);
    preferences.insert(preferences.end(), kRequiredSettings.begin(), kRequiredSettings.end());
    TRY_ASSIGN(cluster, ceph::Cluster::connect({}, preferences));
  }
  TRY_ASSIGN(auto opened, cluster->open_pool(pool));
  const std::string advice = fmt::format(
      "name a replicated pool, and run `rbd config pool set POOL rbd_default_data_pool {}`", pool);
  TRY(ceph::check_replicated(*cluster, pool, advice));
  return std::shared_ptr<Connection>(new Connection(*api, std::move(opened), threads));
}

Status Connection::check_space() {
  // If the query fails, keep the old state: the cluster itself refuses writes that do not fit.
  Result<ceph::Pools> pools = ceph::query_pools(pool_->cluster());
  const Result<std::string> data_pool = ceph::data_pool_of(pool_->cluster(), pool_->name());
  if (!pools.ok() || !data_pool.ok()) return {};
  const ceph::PoolInfo own = (*pools)[pool_->name()];
  const ceph::PoolInfo data = (*pools)[*data_pool];
  const bool data_counts = data.overwrites && data.full;
  drives_full_ = (own.full && !own.quota_used) || (data_counts && !data.quota_used);
  if (own.full || data_counts) return error(-ENOSPC, {});
  return {};
}

Result<std::string> Connection::pool_for_data() {
  TRY_ASSIGN(std::string name, ceph::data_pool_of(pool_->cluster(), pool_->name()));
  if (name.empty()) return name;
  TRY_ASSIGN(ceph::Pools pools, ceph::query_pools(pool_->cluster()));
  return pools[name].overwrites ? name : std::string();
}

void Connection::record_result(int64_t result) noexcept {
  if (result == kFencedError) lost_.store(true, std::memory_order_relaxed);
}

Error Connection::error(int64_t result, std::string_view what) noexcept {
  record_result(result);
  if (result == kFencedError) {
    return Error(Code::kIo, "cluster_fenced",
                 "the Ceph cluster takes nothing more from this connection: another gateway has "
                 "taken a volume over, because this one did not answer in time");
  }
  if (result == -ENOSPC || result == -EDQUOT) {
    return {Code::kNoSpace, "the Ceph pool is full: delete something, or see `ceph df detail`"};
  }
  return errno_error(static_cast<int>(-result), what);
}

Result<std::shared_ptr<Connection>> DiskConnections::take(Connection::Threads threads) {
  {
    const MutexLock lock(mutex_);
    const std::shared_ptr<Connection>* best = nullptr;
    size_t sound = 0;
    for (const std::shared_ptr<Connection>& connection : connections_) {
      if (connection->lost() || connection->threads() != threads) continue;
      ++sound;
      if (best == nullptr || connection.use_count() < best->use_count()) best = &connection;
    }
    if (best != nullptr && (best->use_count() == 1 || sound >= kConnectionsMax)) return *best;
  }
  TRY_ASSIGN(std::shared_ptr<Connection> connection, Connection::open(pool_, nullptr, threads));
  const MutexLock lock(mutex_);
  connections_.push_back(connection);
  return connection;
}

void DiskConnections::set_drives_full(bool full) {
  const MutexLock lock(mutex_);
  for (const std::shared_ptr<Connection>& connection : connections_)
    connection->set_drives_full(full);
}

void DiskConnections::close_spare() {
  std::vector<std::shared_ptr<Connection>> ending;  // destroyed after the mutex is released
  const MutexLock lock(mutex_);
  std::set<Connection::Threads> spare;
  for (std::shared_ptr<Connection>& connection : connections_) {
    if (connection.use_count() > 1) continue;
    if (connection->lost() || !spare.insert(connection->threads()).second)
      ending.push_back(std::move(connection));
  }
  std::erase(connections_, nullptr);
}

}  // namespace strata::rbd
