// SnapshotService: list, show, delete, compare and verify, which touch no volume.
#include <fmt/format.h>

#include "blockdev/volume/snapshot/service.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

// Read locks per snapshot. Locks are exclusive, so each exporting server takes a different one.
constexpr int kReadingServersMax = 4;

std::string reading_lock(const std::string& name, int number) {
  return fmt::format("snapshot-read/{}/{}", name, number);
}

Error being_read(const std::string& name) {
  return {
      Code::kConflict, "snapshot_in_use",
      fmt::format("the snapshot '{}' is being read over the network; disconnect its clients first",
                  name)};
}

}  // namespace

Result<SnapshotInfo> SnapshotService::show(const std::string& name, const std::string& location) {
  TRY_ASSIGN(Repository * from, repository(location));
  TRY_ASSIGN(const repository::Manifest manifest, from->store().manifest(name));
  if (location == kOwnLocation) {
    const MutexLock lock(mutex_);
    // Bounds the entries of deleted snapshots.
    if (names_.size() >= 2 * repository::kSnapshotsMax) forget_summaries();
    names_[manifest.id] = name;
  }
  return SnapshotInfo{.name = manifest.name,
                      .id = manifest.id,
                      .volume_name = manifest.volume_name,
                      .volume_id = manifest.volume_id,
                      .parent_id = manifest.parent_id,
                      .size_bytes = manifest.size_bytes,
                      .created_ms = manifest.created_ms,
                      .data_bytes = manifest.chunks.size() * repository::kChunkBytes,
                      .new_bytes = manifest.new_bytes,
                      .data_key = manifest.data_key};
}

// Clients learn ids through show(), so one that it has not seen is older than this process, or
// comes from a peer.
Result<std::string> SnapshotService::name_of(const std::string& id) {
  const auto seen = [&]() REQUIRES(mutex_) {
    const auto found = names_.lower_bound(id);
    return found != names_.end() && found->first.starts_with(id) ? found->second : std::string();
  };
  UniqueLock lock(mutex_);
  if (seen().empty() && (!listed_ || peers().shared())) {
    const size_t before = names_.size();
    lock.unlock();
    TRY(list(std::string(kOwnLocation)));
    lock.lock();
    listed_ = names_.size() >= before;  // else they were forgotten meanwhile
  }
  return seen();
}

Result<std::vector<SnapshotInfo>> SnapshotService::list(const std::string& location,
                                                        const std::string& prefix) {
  TRY_ASSIGN(Repository * from, repository(location));
  TRY_ASSIGN(const auto stored, from->store().list_manifests(prefix));
  std::vector<SnapshotInfo> out;
  for (const repository::StoredManifest& one : stored) {
    // Manifests are immutable, so name, time, size and ETag make a safe cache key.
    const std::string key = fmt::format("{} {} {} {} {}", location, one.name, one.modified_ms,
                                        one.size_bytes, one.etag);
    {
      const MutexLock lock(mutex_);
      const auto found = known_.find(key);
      if (found != known_.end()) {
        out.push_back(found->second);
        continue;
      }
    }
    auto info = show(one.name, location);
    if (!info.ok()) {
      // Deleted meanwhile, or damaged: `show` and `verify` say how.
      const Code code = info.error().code;
      if (code == Code::kNotFound) continue;
      if (code != Code::kCorrupt && code != Code::kUnsupported && code != Code::kTooLarge) {
        return info.error();
      }
      log::warning("snapshot.unreadable",
                   {{"snapshot", one.name}, {"error", info.error().message}});
      SnapshotInfo unreadable;
      unreadable.name = one.name;
      out.push_back(std::move(unreadable));
      continue;
    }
    const MutexLock lock(mutex_);
    if (known_.size() >= repository::kSnapshotsMax) known_.clear();
    known_[key] = *info;
    out.push_back(std::move(info).value());
  }
  return out;
}

SnapshotService::SharedLock SnapshotService::lock_to_read(const std::string& name) {
  if (!peers().shared()) return nullptr;
  UniqueLock lock(mutex_);
  if (SharedLock known = read_locks_[name].lock(); known && known->held()) return known;
  lock.unlock();
  for (int number = 0; number < kReadingServersMax; ++number) {
    auto taken = peers().lock(reading_lock(name, number), {});
    if (!taken.ok() && taken.error().reason == worker::kLockTaken) continue;
    if (!taken.ok()) break;
    SharedLock mine = std::move(*taken);
    lock.lock();
    read_locks_[name] = mine;
    return mine;
  }
  return nullptr;
}

Status SnapshotService::begin_deleting(const std::string& name) {
  for (int number = 0; peers().shared() && number < kReadingServersMax; ++number) {
    TRY_ASSIGN(const bool locked, peers().is_locked(reading_lock(name, number)));
    if (locked) return being_read(name);
  }
  const MutexLock lock(mutex_);
  if (exported_.contains(name)) return being_read(name);
  deleting_.insert(name);
  return {};
}

Status SnapshotService::remove(const std::string& name, const std::string& location) {
  TRY_ASSIGN(Repository * from, repository(location));
  TRY_ASSIGN(const bool there, from->store().has_manifest(name));
  if (!there) {
    return Error(Code::kNotFound, fmt::format("there is no snapshot '{}' in {}", name,
                                              from->store().backend().name()));
  }
  const bool is_own = location == kOwnLocation;
  if (is_own) TRY(begin_deleting(name));
  uint64_t chunks = Repository::kUnknownGarbage;
  if (from->is_large()) {
    if (const auto old = from->store().manifest(name); old.ok()) chunks = old->chunks.size();
  }
  const Status deleted = from->store().remove_manifest(name);
  if (is_own) {
    const MutexLock lock(mutex_);
    deleting_.erase(deleting_.find(name));
  }
  // Also after an error: perhaps only the response was lost.
  add_garbage(*from, chunks);
  if (!deleted.ok()) return deleted.error();
  log::info("snapshot.deleted", {{"snapshot", name}, {"place", location}});
  return {};
}

void SnapshotService::forget_summaries() {
  known_.clear();
  names_.clear();
  listed_ = false;
}

Status SnapshotService::forget_own() {
  queue_.forget_own();
  collector_.forget_marks();
  TRY_ASSIGN(Repository * own, repository(std::string(kOwnLocation)));
  own->store().forget_names();
  const MutexLock lock(mutex_);
  forget_summaries();
  if (exported_.empty()) return {};
  return Error(Code::kConflict,
               fmt::format("the snapshot '{}' is still being read", exported_.begin()->first));
}

Result<std::vector<repository::ChangedRange>> SnapshotService::diff(const std::string& from,
                                                                    const std::string& to,
                                                                    const std::string& location) {
  TRY_ASSIGN(Repository * repository, repository(location));
  TRY_ASSIGN(const repository::Manifest a, repository->store().manifest(from));
  TRY_ASSIGN(const repository::Manifest b, repository->store().manifest(to));
  return repository::changed_ranges(a, b);
}

Result<uint64_t> SnapshotService::verify(const std::string& name, const std::string& location) {
  TRY_ASSIGN(Repository * from, repository(location));
  TRY_ASSIGN(const bool there, from->store().has_manifest(name));
  if (!there) return Error(Code::kNotFound, fmt::format("there is no snapshot '{}'", name));
  return jobs_.begin(fmt::format("verify {}", name), [this, name, from](JobProgress& progress) {
    return verify_now(name, *from, progress);
  });
}

Result<std::string> SnapshotService::verify_now(const std::string& name, Repository& repository,
                                                JobProgress& progress) {
  TRY_ASSIGN(const repository::Manifest manifest, repository.store().manifest(name));
  TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
  progress.total_bytes.store(manifest.chunks.size() * repository::kChunkBytes);
  uint64_t bad = 0;
  std::string first;
  for (const repository::ManifestEntry& entry : manifest.chunks) {
    if (progress.cancelled.load()) return Error(Code::kConflict, "cancelled");
    const Status got = repository.store().get_chunk(entry.id, buffer.bytes());
    progress.done_bytes.fetch_add(repository::kChunkBytes);
    if (got.ok()) continue;
    const Code code = got.error().code;
    if (code != Code::kNotFound && code != Code::kCorrupt) return got.error();
    if (bad++ == 0) first = got.error().message;
  }
  if (bad > 0) {
    return Error(Code::kCorrupt,
                 fmt::format("{} of {} chunks of '{}' are missing or damaged; the first: {}", bad,
                             manifest.chunks.size(), name, first));
  }
  return fmt::format("snapshot {}: all {} chunks are as they were", name, manifest.chunks.size());
}

}  // namespace strata::snapshot
