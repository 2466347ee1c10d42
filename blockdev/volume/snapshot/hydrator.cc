// Hydrator: fetches a few chunks per step, taking the volumes in turn.
#include "blockdev/volume/snapshot/hydrator.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/snapshot/slow_path.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

// Chunks per step. They are fetched concurrently, which helps with a remote backend.
constexpr uint64_t kChunksAStep = 4;
constexpr std::chrono::seconds kLetGo{5};
// How long a volume is skipped after a failed step.
constexpr std::chrono::seconds kAfterFailure{15};
constexpr std::chrono::hours kNothingToDo{1};

}  // namespace

void Hydrator::add(HydrationInfo volume) {
  const MutexLock lock(mutex_);
  std::string id = volume.volume_id;
  entries_[id] = Entry{.info = std::move(volume)};
}

void Hydrator::release_holds(const std::string& volume_id) {
  const MutexLock step(step_mutex_);
  {
    const MutexLock lock(mutex_);
    const auto found = entries_.find(volume_id);
    if (found != entries_.end()) {
      found->second.not_before = clock_.steady_now() + kLetGo;
    }
  }
  if (held_id_ == volume_id) held_.reset();
}

void Hydrator::stop() {
  const MutexLock step(step_mutex_);
  stopped_ = true;
  held_.reset();
}

void Hydrator::forget(const std::string& volume_id) {
  const MutexLock lock(mutex_);
  entries_.erase(volume_id);
}

std::vector<HydrationInfo> Hydrator::list() const {
  const MutexLock lock(mutex_);
  std::vector<HydrationInfo> out;
  out.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) out.push_back(entry.info);
  return out;
}

std::optional<HydrationInfo> Hydrator::find(const std::string& volume_id) const {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(volume_id);
  return found == entries_.end() ? std::nullopt : std::optional(found->second.info);
}

worker::Progress Hydrator::progress() const {
  worker::Progress out;
  out.unit = "bytes";
  for (const HydrationInfo& one : list()) {
    out.total += one.total_bytes;
    out.done += one.total_bytes - one.absent_bytes;
    out.note += fmt::format("{}{} from {}", out.note.empty() ? "" : ", ", one.volume, one.snapshot);
  }
  return out;
}

// Picks the next volume, round-robin.
std::optional<HydrationInfo> Hydrator::choose(Duration& wait) {
  const MutexLock lock(mutex_);
  if (entries_.empty()) return std::nullopt;
  const SteadyTime now = clock_.steady_now();
  auto at = entries_.upper_bound(last_);
  for (size_t i = 0; i < entries_.size(); ++i, ++at) {
    if (at == entries_.end()) at = entries_.begin();
    if (at->second.not_before > now) {
      wait = kLetGo;
      continue;
    }
    last_ = at->first;
    return at->second.info;
  }
  return std::nullopt;
}

Result<worker::Step> Hydrator::step() {
  const MutexLock step(step_mutex_);
  worker::Step out;
  out.wait = kNothingToDo;
  if (stopped_) return out;
  const auto volume = choose(out.wait);
  if (!volume) {
    held_.reset();
    return out;
  }
  auto fetched = fetch_some(*volume);
  const bool others = record_outcome(volume->volume_id, fetched);
  if (!fetched.ok()) {
    held_.reset();
    // The scheduler's back-off would delay the other volumes too.
    if (others) return worker::Step{.more = true};
    return std::move(fetched).error().with_context(fmt::format("volume {}", volume->volume));
  }
  out.bytes = *fetched;
  out.more = true;
  return out;
}

bool Hydrator::record_outcome(const std::string& volume_id, const Result<uint64_t>& fetched) {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(volume_id);
  if (found == entries_.end()) return true;
  found->second.info.error = fetched.ok() ? std::string() : fetched.error().message;
  const bool others =
      std::ranges::any_of(entries_, [](const auto& one) { return one.second.info.error.empty(); });
  if (!fetched.ok() && others) found->second.not_before = clock_.steady_now() + kAfterFailure;
  return others;
}

Status Hydrator::hold(const HydrationInfo& volume) {
  if (held_ != nullptr && held_id_ == volume.volume_id) return {};
  held_.reset();
  TRY_ASSIGN(held_, catalog_.hold(volume.volume));
  held_id_ = volume.volume_id;
  return {};
}

Result<uint64_t> Hydrator::fetch_some(const HydrationInfo& volume) {
  const Status held = hold(volume);
  TrackedDevice* const device = held.ok() ? open_.find(volume.volume_id) : nullptr;
  if (device == nullptr) {
    if (!held.ok() && held.error().code != Code::kNotFound) return held.error();
    // The volume was removed or renamed: search by id for a new name.
    if (const auto now = catalog_.key({.id = volume.volume_id})) {
      // The volume is there, but one of its files is not.
      if (!held.ok() && now->name == volume.volume) return held.error();
      held_.reset();
      HydrationInfo renamed = volume;
      renamed.volume = now->name;
      add(std::move(renamed));
      return 0;
    }
    held_.reset();
    forget(volume.volume_id);
    return 0;
  }
  SlowPath& slow = device->slow_path();
  uint64_t cursor = 0;
  {
    const MutexLock lock(mutex_);
    cursor = entries_[volume.volume_id].cursor;
  }
  auto chunk = slow.next_absent(cursor);
  if (!chunk) chunk = slow.next_absent(0);
  if (!chunk) {
    TRY(slow.persist_hydration());
    held_.reset();
    forget(volume.volume_id);
    hydrated_(volume);
    return 0;
  }
  const uint64_t end = std::min(*chunk + kChunksAStep, Bitmap::kBits);
  const uint64_t before = slow.hydration().absent;
  const Status fetched = slow.ensure_present({*chunk, end});
  const SlowPath::Hydration now = slow.hydration();
  {
    const MutexLock lock(mutex_);
    Entry& entry = entries_[volume.volume_id];
    entry.cursor = end;
    entry.info.absent_bytes = now.absent * repository::kChunkBytes;
    entry.info.total_bytes = now.total * repository::kChunkBytes;
  }
  TRY(fetched);
  return (before - std::min(before, now.absent)) * repository::kChunkBytes;
}

}  // namespace strata::snapshot
