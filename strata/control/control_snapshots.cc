// Handles /v1/snapshots.
#include "common/base/log.h"
#include "strata/control/control_volumes.h"
#include "strata/routes/snapshots.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

// Ranges that one response lists.
constexpr size_t kRangesMax = 10'000;

routes::Snapshot describe_snapshot(const snapshot::SnapshotInfo& info) {
  routes::Snapshot out{info, info.data_key.has_value()};
  if (info.data_key) out.key = info.data_key->master;
  return out;
}

Result<routes::SnapshotJobId> job_begun(const Result<uint64_t>& job) {
  if (!job.ok()) return job.error();
  return routes::SnapshotJobId{*job};
}

// The calls that name a repository.
struct SnapshotCall {
  const volume::Catalog& catalog;
  snapshot::SnapshotService& snapshots;
  worker::Scheduler& scheduler;
  LockIfUnused lock_if_unused;
  bool strict = false;
  gateway::Channel channel = gateway::Channel::kNetwork;

  // Starts the worker now, unless an operator has paused it.
  void wake_worker(const char* worker) const {
    const Status begun = scheduler.begin(worker);
    if (!begun.ok() && begun.error().code != Code::kConflict) {
      log::warning("snapshot.worker", {{"worker", worker}, {"error", begun.error().message}});
    }
  }

  [[nodiscard]] Result<routes::SnapshotJobId> create(const routes::NewSnapshot& request) const {
    (void)catalog.catch_up({.name = request.volume}, volume::kClusterShortTimeout);
    TRY(check_volume_access(catalog, request.volume, channel));
    return job_begun(snapshots.create(request.volume, request.name, request.location, request.rate,
                                      {.full = request.full, .urgent = request.urgent}));
  }

  [[nodiscard]] Result<routes::SnapshotList> list(const routes::SnapshotRepository& request) const {
    TRY_ASSIGN(const auto all, snapshots.list(request.location));
    routes::SnapshotList out;
    for (const snapshot::SnapshotInfo& one : all) out.snapshots.push_back(describe_snapshot(one));
    return out;
  }

  [[nodiscard]] Result<routes::Snapshot> show(const routes::SnapshotName& request) const {
    TRY_ASSIGN(const auto info, snapshots.show(request.name, request.location));
    return describe_snapshot(info);
  }

  // Null for a snapshot in another repository, or one whose id cannot be read.
  [[nodiscard]] Result<std::unique_ptr<worker::PeerLock>> lock_snapshot(
      const routes::SnapshotName& request) const {
    if (request.location == snapshot::kOwnLocation) {
      const auto info = snapshots.show(request.name, request.location);
      if (info.ok()) return lock_if_unused(info->id);
    }
    return std::unique_ptr<worker::PeerLock>();
  }

  [[nodiscard]] Result<routes::DeletedSnapshot> remove(const routes::SnapshotName& request) const {
    const auto unused = lock_snapshot(request);
    const bool in_use = !unused.ok() && unused.error().code == Code::kConflict;
    if (strict && in_use) {
      return Error(Code::kConflict, unused.error().message + ": deregister that image first");
    }
    if (strict && !unused.ok()) return unused.error();
    TRY(snapshots.remove(request.name, request.location));
    if (!in_use) return routes::DeletedSnapshot();
    return routes::DeletedSnapshot{unused.error().message +
                                   ": deregister that image, which has now lost a disk"};
  }

  [[nodiscard]] Result<routes::SnapshotDiff> diff(const routes::SnapshotPair& request) const {
    routes::SnapshotDiff out;
    TRY_ASSIGN(out.ranges, snapshots.diff(request.from, request.to, request.location));
    for (const repository::ChangedRange& range : out.ranges) out.changed_bytes += range.length;
    out.complete = out.ranges.size() <= kRangesMax;
    if (!out.complete) out.ranges.resize(kRangesMax);
    return out;
  }

  [[nodiscard]] Result<routes::Volume> restore(const routes::SnapshotRestore& request) const {
    TRY_ASSIGN(const auto wanted, create_options(catalog, request.settings, channel));
    const snapshot::RestoreOptions options{.size_bytes = request.size_bytes,
                                           .provision = wanted.provision,
                                           .in_cluster = wanted.in_cluster,
                                           .data_key = wanted.data_key,
                                           .sector_bytes = request.settings.sector_bytes};
    TRY_ASSIGN(auto made,
               snapshots.restore(request.name, request.location, request.volume, options));
    wake_worker("hydration");
    return describe_volume(made);
  }

  [[nodiscard]] Result<routes::SnapshotJobId> verify(const routes::SnapshotName& request) const {
    return job_begun(snapshots.verify(request.name, request.location));
  }

  [[nodiscard]] Result<routes::SnapshotJobId> collect(
      const routes::SnapshotCollect& request) const {
    return job_begun(snapshots.collect(request.location, request.forget_missing));
  }
};

// The server's own repository also has a URL. Checks for snapshots in use know only its name.
std::string canonical_location(std::string location) {
  const std::string own_url = std::string("s3://") + kSnapshotBucket;
  if (location == own_url || location == own_url + "/") return std::string(snapshot::kOwnLocation);
  return location;
}

template <typename Request, typename Outcome>
auto snapshot_handler(const SnapshotCall& deps,
                      Outcome (SnapshotCall::*run)(const Request&) const) {
  return [deps, run](Request request, gateway::Channel channel) -> Outcome {
    // Another repository is reached with the server's rights or credentials, not the caller's.
    if (request.location != snapshot::kOwnLocation) {
      TRY(check_not_network(channel, "another repository than the server's own"));
    }
    request.location = canonical_location(std::move(request.location));
    SnapshotCall call = deps;
    call.channel = channel;
    return (call.*run)(request);
  };
}

}  // namespace

void add_snapshot_routes(gateway::Router& router, const volume::Catalog& catalog,
                         snapshot::SnapshotService& snapshots, worker::Scheduler& scheduler,
                         LockIfUnused lock_if_unused, bool strict) {
  const SnapshotCall deps{catalog, snapshots, scheduler, std::move(lock_if_unused), strict};
  router.add(routes::kCreateSnapshot, snapshot_handler(deps, &SnapshotCall::create));
  router.add(routes::kListSnapshots, snapshot_handler(deps, &SnapshotCall::list));
  router.add(routes::kGetSnapshot, snapshot_handler(deps, &SnapshotCall::show));
  router.add(routes::kDeleteSnapshot, snapshot_handler(deps, &SnapshotCall::remove));
  router.add(routes::kDiffSnapshots, snapshot_handler(deps, &SnapshotCall::diff));
  router.add(routes::kRestoreSnapshot, snapshot_handler(deps, &SnapshotCall::restore));
  router.add(routes::kVerifySnapshot, snapshot_handler(deps, &SnapshotCall::verify));
  router.add(routes::kCollectChunks, snapshot_handler(deps, &SnapshotCall::collect));
  router.add(routes::kListHydration, [&] { return routes::HydrationList{snapshots.hydrating()}; });
  router.add(routes::kGetSnapshotJob, [&](routes::SnapshotJobId id) -> Result<routes::SnapshotJob> {
    TRY_ASSIGN(const auto status, snapshots.jobs().show(id.job));
    return routes::SnapshotJob{status, status.failed ? std::string(code_name(status.code)) : ""};
  });
  router.add(routes::kCancelSnapshotJob,
             [&](routes::SnapshotJobId id) { return snapshots.jobs().cancel(id.job); });
  router.add_action_path("/v1/snapshots");
}

}  // namespace strata::app
