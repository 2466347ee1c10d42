// The polling thread that builds a StoreStatus from Ceph's health, pools and live servers.
#include "objstore/store/ceph/status_monitor.h"

#include <algorithm>

#include "common/net/ceph/health.h"
#include "objstore/store/ceph/data_pool.h"
#include "objstore/store/ceph/notify.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

// While no free space is known, every tick polls, so that new space is used soon.
constexpr std::chrono::seconds kStatusTick{1};
constexpr int kTicksPerPoll = 5;
constexpr NotifyTimeouts kCountedWithin{std::chrono::seconds(1), std::chrono::seconds(10)};

void mark_full(store::DriveStatus& pool) {
  if (std::exchange(pool.full, true)) return;
  pool.state += "; full: new data is refused, reads and deletes go on";
  pool.available_bytes = 0;
}

store::DriveStatus pool_status(const std::string& name, const ceph::PoolInfo& info,
                               const ceph::Space& space) {
  store::DriveStatus pool;
  pool.path = "ceph:" + name;
  pool.id = name;
  pool.in_service = true;
  pool.state = info.erasure_coded ? "erasure-coded" : "replicated";
  pool.available_bytes = ceph::space_left(info, space);
  pool.capacity_bytes = space.stored_bytes + pool.available_bytes;
  if (info.full) mark_full(pool);
  return pool;
}

}  // namespace

Status StatusMonitor::start() {
  poll_cluster();
  return polls_.every(kStatusTick, [this, ticks = 0]() mutable {
    if (++ticks < kTicksPerPoll && has_space()) return;
    ticks = 0;
    poll_cluster();
  });
}

bool StatusMonitor::has_space() const {
  const MutexLock lock(mutex_);
  return !core_.full && seen_.status.cluster->available_bytes > 0;
}

// Counts the servers that respond, since a killed one stays registered for a while. Silent servers
// are not fenced here.
async::Task<Status> StatusMonitor::count_peers(uint64_t& servers) {
  ReadOp op(*core_.pool);
  op.read_names_after(std::string(), 2);
  const int rc = co_await op.run(CephCoordinator::kObject);
  if (rc < 0) co_return cluster_error(rc, "counting the gateways");
  servers = 1;
  if (op.after.size() < 2) co_return Status();
  std::string object = CephCoordinator::kObject;
  std::string topic = "count";
  CO_TRY_ASSIGN(const Replies replies, co_await notify(core_.pool->now(), std::move(object),
                                                       std::move(topic), kCountedWithin));
  servers =
      replies.responses.size() + (replies.responses.contains(core_.coordinator.number()) ? 0 : 1);
  co_return Status();
}

void StatusMonitor::poll_cluster() {
  // Values that cannot be fetched keep their last state. Only this thread changes them.
  Seen next;
  {
    const MutexLock lock(mutex_);
    next = seen_;
  }
  if (!next.status.cluster) next.status.cluster.emplace().name = "ceph:" + core_.pool->name();
  store::ClusterStatus& cluster = *next.status.cluster;
  cluster.state = "no answer";
  cluster.drives_up = 0;
  const std::shared_ptr<ceph::PoolConnection> connection = core_.pool->now();
  if (const Status asked = query_cluster(*connection, next); !asked.ok()) {
    cluster.findings = asked.error().message;
  }
  // OSDs keep serving for a while without a Ceph monitor.
  cluster.serves = connection->responsive;
  const MutexLock lock(mutex_);
  seen_ = std::move(next);
}

Status StatusMonitor::query_cluster(ceph::PoolConnection& connection, Seen& next) {
  store::ClusterStatus& cluster = *next.status.cluster;
  TRY_ASSIGN(const ceph::Health health, ceph::query_health(*connection.cluster));
  cluster.state = health.state;
  cluster.findings = health.findings;
  cluster.drives = health.osds;
  cluster.drives_up = health.osds_up;
  // First, because it records whether the OSDs respond.
  TRY(core_.run(count_peers(cluster.servers)));
  return query_pools(connection, next);
}

Status StatusMonitor::query_pools(ceph::PoolConnection& connection, Seen& next) {
  TRY_ASSIGN(const ceph::Pools pools, ceph::query_pools(*connection.cluster));
  TRY_ASSIGN(ceph::Spaces spaces, ceph::query_spaces(*connection.cluster));
  TRY_ASSIGN(std::string data_pool, find_data_pool(core_, connection));
  std::vector<std::string> names = {core_.pool->name()};
  if (!data_pool.empty()) names.push_back(std::move(data_pool));
  const size_t body_pool = names.size() - 1;
  if (pools.contains(volume_pool_) && std::ranges::count(names, volume_pool_) == 0) {
    names.push_back(volume_pool_);
  }
  std::vector<store::DriveStatus> shown;
  uint64_t stored_bytes = 0;
  for (const std::string& name : names) {
    const auto info = pools.find(name);
    if (info == pools.end()) return Error(Code::kIo, "the cluster has no pool " + name);
    if (shown.size() <= body_pool) stored_bytes += spaces[name].stored_bytes;
    shown.push_back(pool_status(name, info->second, spaces[name]));
  }
  const bool full = shown.front().full || shown[body_pool].full;
  core_.full = full;
  next.status.replicas = pools.at(names.front()).size;
  next.status.write_quorum = pools.at(names.front()).min_size;
  next.status.cluster->stored_bytes = stored_bytes;
  next.status.cluster->available_bytes = full ? 0 : shown[body_pool].available_bytes;
  next.status.drives = std::move(shown);
  next.body_pool = body_pool;
  return {};
}

store::StoreStatus StatusMonitor::now() const {
  const MutexLock lock(mutex_);
  store::StoreStatus status = seen_.status;
  status.cluster->serves = status.cluster->serves && core_.coordinator.serves();
  // A blob was refused since the last poll.
  if (core_.full && !status.drives.empty() && !status.drives.front().full) {
    mark_full(status.drives[seen_.body_pool]);
    status.cluster->available_bytes = 0;
  }
  return status;
}

}  // namespace strata::ceph_store
