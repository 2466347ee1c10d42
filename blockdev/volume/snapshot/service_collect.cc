// SnapshotService: releases claims and starts garbage collection.
#include <fmt/format.h>

#include "blockdev/volume/snapshot/repository/collector.h"
#include "blockdev/volume/snapshot/service.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

// Retry interval and limit for a collection that finds the repository busy.
constexpr std::chrono::milliseconds kCollectPause{200};
constexpr int kCollectTries = 300;

Result<std::string> collect_now(Repository& repository, const JobProgress& progress) {
  repository::Collector collector(repository.store(), repository.claims());
  int tries = 0;
  for (;;) {
    if (progress.cancelled.load()) return Error(Code::kConflict, "cancelled");
    const Result<bool> more = collector.step();
    if (more.ok() && !*more) break;
    if (more.ok()) continue;
    if (more.error().code != Code::kBusy || ++tries == kCollectTries) return more.error();
    std::this_thread::sleep_for(kCollectPause);
  }
  const repository::Collector::Totals& totals = collector.totals();
  return fmt::format("{} manifests name {} chunks; {} that nobody needs were removed",
                     totals.manifests, totals.kept, totals.removed);
}

}  // namespace

std::vector<Repository*> SnapshotService::open_repositories() {
  const MutexLock lock(mutex_);
  std::vector<Repository*> out;
  out.reserve(repositories_.size());
  for (const auto& [name, one] : repositories_) out.push_back(one.get());
  return out;
}

void SnapshotService::add_garbage(Repository& repository, uint64_t chunks) {
  // Other repositories have no periodic pass that would find deferred garbage.
  if (repository.name() == kOwnLocation && repository.is_large()) {
    repository.flag_garbage(chunks);
  } else {
    queue_.request(repository.name());
  }
}

bool SnapshotService::may_need_origin(const volume::VolumeInfo& volume) const {
  const auto tracking = VolumeState::read_tracking(deps_.files, volume.folder);
  return !tracking.ok() || tracking->volume_id != volume.id || tracking->origin.has_value();
}

// A volume that the catalogue lacks was not necessarily removed: its disk may not be mounted, or
// its metadata may be damaged. The chunks may be the only copy of its data.
Status SnapshotService::clean_claims(Repository& repository, bool forget_missing) {
  return repository.claims().clean([&](const std::string& id, bool restoring) {
    const auto volume = deps_.catalog.find(id);
    const bool needed = volume ? may_need_origin(*volume) : !restoring && !forget_missing;
    if (!needed) {
      queue_.end_use(repository.name(), id);
      return false;
    }
    queue_.begin_use(repository.name(), id);
    if (!volume) {
      log::warning("snapshot.kept_for_missing_volume",
                   {{"volume_id", id},
                    {"place", repository.name()},
                    {"advice", "if it is gone for good: strata snapshot gc --forget-missing"}});
    }
    return true;
  });
}

Result<Repository*> SnapshotService::prepare_pass(const CollectQueue::Pass& pass) {
  TRY_ASSIGN(Repository * target, repository(pass.location));
  for (const std::string& id : pass.released) {
    // A repeated request of a cloud's API may have restored a volume with the same id since.
    const auto volume = deps_.catalog.find(id);
    const auto tracking =
        volume ? VolumeState::read_tracking(deps_.files, volume->folder) : Tracking{};
    if (!tracking.ok() || tracking->origin) continue;
    TRY(target->claims().leave(target->claims().volume_key(id)));
    queue_.end_use(pass.location, id);
  }
  if (pass.after_restart) TRY(clean_claims(*target, false));
  return target;
}

void SnapshotService::end_use(Repository& repository, const std::string& id, bool garbage) {
  if (garbage || repository.claims().has_leftovers()) queue_.request(repository.name());
  queue_.end_use(repository.name(), id);
}

Status SnapshotService::drop_claim(const std::string& server_id, const std::string& id) {
  TRY_ASSIGN(Repository * own, repository(std::string(kOwnLocation)));
  TRY(own->store().backend().remove(repository::Claims::create_key(server_id, id)));
  own->flag_garbage();
  return {};
}

void SnapshotService::hydrated(const HydrationInfo& volume) {
  const auto from = repository(volume.location);
  if (!from.ok() || !(*from)->claims().leave((*from)->claims().volume_key(volume.volume_id)).ok()) {
    return queue_.release(volume.volume_id);
  }
  // While its snapshot is there, no chunk has become garbage.
  const auto origin = (*from)->store().manifest(volume.snapshot);
  if (!origin.ok() || origin->id != volume.snapshot_id) {
    add_garbage(**from, volume.total_bytes / repository::kChunkBytes);
  }
  end_use(**from, volume.volume_id, false);
}

void SnapshotService::removed(const std::string& volume_id) {
  const auto lazy = hydrator_.find(volume_id);
  hydrator_.forget(volume_id);
  queue_.release(volume_id);
  if (!lazy) return;
  const auto from = repository(lazy->location);
  if (from.ok()) add_garbage(**from, lazy->total_bytes / repository::kChunkBytes);
}

Result<uint64_t> SnapshotService::collect(const std::string& location, bool forget_missing) {
  TRY_ASSIGN(Repository * from, repository(location));
  const auto work = [this, from, forget_missing](JobProgress& progress) -> Result<std::string> {
    TRY(prepare_pass(queue_.pending(from->name())));
    if (forget_missing) TRY(clean_claims(*from, true));
    const std::string use = random_id();
    queue_.begin_use(from->name(), use);
    auto collected = collect_now(*from, progress);
    end_use(*from, use, false);
    return collected;
  };
  return jobs_.begin("collect", work);
}

}  // namespace strata::snapshot
