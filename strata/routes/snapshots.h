// The control API's routes for snapshots. Each is also POST /v1/snapshots, with the last segment of
// its path as the member "action".
#pragma once

#include "blockdev/volume/snapshot/service.h"
#include "common/gateway/route.h"
#include "strata/routes/volumes.h"

namespace strata::app::routes {

struct Snapshot : snapshot::SnapshotInfo {
  bool encrypted = false;
  std::optional<std::string> key{};  // the master key
  JSON_FIELDS(Snapshot, name, id, named("volume", volume_name), volume_id, parent_id, size_bytes,
              created_ms, data_bytes, new_bytes, encrypted, key)
};

struct SnapshotList {
  std::vector<Snapshot> snapshots;
  JSON_FIELDS(SnapshotList, snapshots)
};

// A request's `location` names the repository, as in snapshot::SnapshotService.
struct SnapshotRepository {
  std::string location{snapshot::kOwnLocation};
  JSON_FIELDS(SnapshotRepository, named("place", location))
};

struct SnapshotName : SnapshotRepository {
  std::string name;
  JSON_FIELDS(SnapshotName, named("place", location), required(name))
};

struct DeletedSnapshot {
  std::string warning{};  // if a machine image used it
  JSON_FIELDS(DeletedSnapshot, omit_empty(warning))
};

struct NewSnapshot : SnapshotRepository {
  std::string volume;
  std::string name;   // empty: the volume's name and the time
  uint64_t rate = 0;  // bytes a second; 0: no limit
  bool full = false;
  bool urgent = false;
  JSON_FIELDS(NewSnapshot, named("place", location), required(volume), name, rate, full, urgent)
};

struct SnapshotRestore : SnapshotRepository {
  std::string name;
  std::string volume;
  VolumeSettings settings{};
  uint64_t size_bytes = 0;  // 0: the snapshot's
  JSON_FIELDS(SnapshotRestore, named("place", location), required(name), required(volume),
              flat(settings), size_bytes)
};

struct SnapshotPair : SnapshotRepository {
  std::string from;
  std::string to;
  JSON_FIELDS(SnapshotPair, named("place", location), required(from), required(to))
};

struct SnapshotDiff {
  std::vector<repository::ChangedRange> ranges;
  uint64_t changed_bytes = 0;
  bool complete = true;  // else only the first ranges are listed
  JSON_FIELDS(SnapshotDiff, ranges, changed_bytes, complete)
};

struct SnapshotCollect : SnapshotRepository {
  bool forget_missing = false;
  JSON_FIELDS(SnapshotCollect, named("place", location), forget_missing)
};

struct HydrationList {
  std::vector<snapshot::HydrationInfo> volumes;
  JSON_FIELDS(HydrationList, volumes)
};

struct SnapshotJobId {
  uint64_t job = 0;
  JSON_FIELDS(SnapshotJobId, required(job))
};

struct SnapshotJob : worker::JobStatus {
  std::string error_code;  // empty unless it failed
  JSON_FIELDS(SnapshotJob, named("job", id), what, ended, failed, instant, message,
              named("code", error_code), done_bytes, total_bytes)
};

inline constexpr gateway::Route<NewSnapshot, SnapshotJobId> kCreateSnapshot{
    {"createSnapshot", "POST", "/v1/snapshots/create", "Take a snapshot", Channel::kNetwork, 202}};
inline constexpr gateway::Route<SnapshotRepository, SnapshotList> kListSnapshots{
    {"listSnapshots", "POST", "/v1/snapshots/list", "List the snapshots", Channel::kNetwork}};
inline constexpr gateway::Route<SnapshotName, Snapshot> kGetSnapshot{
    {"getSnapshot", "POST", "/v1/snapshots/show", "Show a snapshot", Channel::kNetwork}};
inline constexpr gateway::Route<SnapshotName, DeletedSnapshot> kDeleteSnapshot{
    {"deleteSnapshot", "POST", "/v1/snapshots/delete", "Delete a snapshot", Channel::kNetwork}};
inline constexpr gateway::Route<SnapshotPair, SnapshotDiff> kDiffSnapshots{
    {"diffSnapshots", "POST", "/v1/snapshots/diff", "Compare two snapshots", Channel::kNetwork}};
// On Ceph it returns when all data is copied.
inline constexpr gateway::Route<SnapshotRestore, Volume> kRestoreSnapshot{
    {"restoreSnapshot", "POST", "/v1/snapshots/restore", "Create a volume from a snapshot",
     Channel::kNetwork, 201}};
inline constexpr gateway::Route<SnapshotName, SnapshotJobId> kVerifySnapshot{
    {"verifySnapshot", "POST", "/v1/snapshots/verify", "Check a snapshot", Channel::kNetwork, 202}};
inline constexpr gateway::Route<SnapshotCollect, SnapshotJobId> kCollectChunks{
    {"collectChunks", "POST", "/v1/snapshots/collect", "Collect garbage", Channel::kNetwork, 202}};
inline constexpr gateway::Route<gateway::Empty, HydrationList> kListHydration{
    {"listHydration", "POST", "/v1/snapshots/hydration",
     "List the restored volumes that are still being fetched", Channel::kNetwork}};
inline constexpr gateway::Route<SnapshotJobId, SnapshotJob> kGetSnapshotJob{
    {"getSnapshotJob", "POST", "/v1/snapshots/job", "Show a job's progress", Channel::kNetwork}};
inline constexpr gateway::Route<SnapshotJobId, gateway::Empty> kCancelSnapshotJob{
    {"cancelSnapshotJob", "POST", "/v1/snapshots/cancel", "Cancel a job", Channel::kNetwork}};

}  // namespace strata::app::routes
