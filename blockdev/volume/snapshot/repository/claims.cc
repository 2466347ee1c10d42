// Claims: taking, renewing, expiring and cleaning up claims.
#include "blockdev/volume/snapshot/repository/claims.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "blockdev/volume/snapshot/repository/chunk_store.h"
#include "common/base/random.h"

namespace strata::repository {
namespace {

constexpr std::string_view kVolumes = "claims/volume-";
constexpr std::string_view kLockedSuffix = ".locked";
constexpr std::chrono::seconds kNowAndThen{5};

Error creates_first() {
  return {Code::kBusy, "a snapshot is being made; what is not needed is collected later"};
}

io::WallTime written_at(const BackendObject& claim) {
  return io::WallTime(std::chrono::milliseconds(claim.modified_ms));
}

bool is_stale(const BackendObject& claim, io::WallTime now) {
  if (claim.key.starts_with(kUploadClaims)) return false;
  return now - written_at(claim) >
         (claim.key.starts_with(kCollectClaims) ? kCollectStale : kClaimStale);
}

}  // namespace

void ClaimSet::insert(const std::string& key) {
  const MutexLock lock(mutex_);
  keys_.insert(key);
}

void ClaimSet::erase(const std::string& key) {
  const MutexLock lock(mutex_);
  keys_.erase(key);
}

std::set<std::string> ClaimSet::keys() const {
  const MutexLock lock(mutex_);
  return keys_;
}

std::string Claims::create_key(const std::string& id) const {
  return create_key(server_id_, id);
}

std::string Claims::create_key(const std::string& server_id, const std::string& id) {
  return fmt::format("{}{}-{}", kCreateClaims, server_id, id);
}

std::string Claims::volume_key(const std::string& volume_id) const {
  return fmt::format("{}{}-{}", kVolumes, server_id_, volume_id);
}

Result<std::vector<BackendObject>> Claims::list() {
  return backend_.list_all(std::string(kClaimsPrefix), kClaimsMax);
}

std::string Claims::collect_prefix() const {
  return fmt::format("{}-{}-", kCollectClaims, server_id_);
}

bool Claims::predates_start(const BackendObject& claim) const {
  return claim.key.starts_with(collect_prefix()) && written_at(claim) < started_;
}

bool Claims::remove_if_dead(const std::string& key) {
  if (peers_ == nullptr || !key.ends_with(kLockedSuffix)) return false;
  const Result<bool> alive = peers_->is_locked(key);
  if (!alive.ok() || *alive) return false;
  (void)backend_.remove(key);
  return true;
}

Result<Claims::Activity> Claims::activity(const std::string& own, Duration own_age) {
  TRY_ASSIGN(const auto claims, list());
  const auto listed = std::ranges::find(claims, own, &BackendObject::key);
  if (!own.empty() && listed == claims.end()) {
    return Error(Code::kIo, fmt::format("{} does not list {}, which was just written: its listings "
                                        "are incomplete",
                                        backend_.name(), own));
  }
  // If the backend's clock is behind, live claims look old. The caller's own claim shows its time.
  io::WallTime now = clock_.wall_now();
  if (listed != claims.end()) {
    now =
        std::min(now, written_at(*listed) + std::chrono::floor<std::chrono::milliseconds>(own_age));
  }
  const std::set<std::string> held = held_->keys();
  const std::set<std::string> leftovers = leftovers_.keys();
  Activity out;
  for (const BackendObject& claim : claims) {
    if (claim.key == own || leftovers.contains(claim.key)) continue;
    if (!held.contains(claim.key) && predates_start(claim)) continue;
    if (claim.key.starts_with(kCreateClaims)) {
      if (held.contains(claim.key) || !is_stale(claim, now)) out.creates = true;
    } else if (claim.key.starts_with(kCollectClaims) && !is_stale(claim, now)) {
      if (remove_if_dead(claim.key)) continue;
      // Older releases write their id into kCollectClaims. If empty, it mirrors another claim.
      if (claim.key != kCollectClaims || claim.size_bytes > 0) out.collects = true;
    }
  }
  return out;
}

Status Claims::take(const std::string& key, Bytes content) {
  Status put = renew(key, content);
  if (!put.ok()) {
    // The claim may have been stored despite the error.
    held_->erase(key);
    leftovers_.insert(key);
  }
  return put;
}

Status Claims::enter(const std::string& key, Bytes content, Deadline deadline, Duration pause,
                     const std::function<bool()>& give_up) {
  TRY(take(key, content));
  const SteadyTime taken = clock_.steady_now();
  for (;;) {
    const Result<Activity> busy = activity(key, clock_.steady_now() - taken);
    if (busy.ok() && !busy->collects) return {};
    if (give_up && give_up()) {
      (void)leave(key);
      return Error(Code::kConflict, "it was cancelled");
    }
    if (!busy.ok() || deadline.when() <= std::chrono::steady_clock::now()) {
      (void)leave(key);
      if (!busy.ok()) return busy.error();
      return Error(Code::kTimeout,
                   fmt::format("the garbage collection of {} did not end in time; try again later",
                               backend_.name()));
    }
    std::this_thread::sleep_for(pause);
  }
}

Status Claims::renew(const std::string& key, Bytes content) {
  if (!key.starts_with(kUploadClaims)) held_->insert(key);
  leftovers_.erase(key);
  TRY(backend_.put(key, content, false));
  reached_.store(true);
  return {};
}

Status Claims::leave(const std::string& key) {
  held_->erase(key);
  Status removed = backend_.remove(key);
  if (removed.ok()) {
    leftovers_.erase(key);
  } else {
    leftovers_.insert(key);
  }
  return removed;
}

Status Claims::alone(const std::string& own) {
  TRY_ASSIGN(const Activity others, activity(own));
  if (others.collects) return Error(Code::kBusy, "another collection is under way");
  return others.creates ? creates_first() : Status();
}

Result<CollectClaim> Claims::enter_collect() {
  for (const std::string& key : leftovers_.keys()) TRY(leave(key));
  // Check first, so that no claim is written during another create or collection.
  TRY(alone(""));
  CollectClaim claim{fmt::format("{}{:016x}", collect_prefix(), SystemRandom().next_u64()),
                     clock_.steady_now()};
  if (peers_ != nullptr) {
    if (auto lock = peers_->lock(claim.key + std::string(kLockedSuffix), {}); lock.ok()) {
      claim.key += kLockedSuffix;
      claim.lock = std::move(*lock);
    }
  }
  TRY(take(claim.key, {}));
  // Only the winning collector may write and remove the shared key, kCollectClaims.
  if (const Status first = alone(claim.key); !first.ok()) {
    (void)leave(claim.key);
    return first.error();
  }
  if (const Status entered = still_collecting(claim); !entered.ok()) {
    (void)leave_collect(claim);
    return entered.error();
  }
  return claim;
}

Status Claims::still_collecting_if_due(CollectClaim& claim) {
  TRY(worker::check_held(claim.lock.get()));
  if (clock_.steady_now() - claim.renewed < kNowAndThen) return {};
  return still_collecting(claim);
}

Status Claims::still_collecting(CollectClaim& claim) {
  const SteadyTime now = clock_.steady_now();
  TRY(backend_.put(claim.key, {}, false));
  TRY(backend_.put(std::string(kCollectClaims), {}, false));
  TRY_ASSIGN(const Activity others, activity(claim.key));
  if (others.creates) return creates_first();
  // A snapshot that treated the claim as stale may have completed since the mark phase.
  if (clock_.steady_now() - claim.renewed > kCollectPauseMax) {
    return Error(Code::kBusy, "the collection was held up for too long and begins again");
  }
  TRY(worker::check_held(claim.lock.get()));
  claim.renewed = now;
  return {};
}

Status Claims::leave_collect(const CollectClaim& claim) {
  Status common = backend_.remove(std::string(kCollectClaims));
  TRY(leave(claim.key));
  return common;
}

Result<std::vector<std::string>> Claims::volumes() {
  TRY_ASSIGN(const auto claims, list());
  std::vector<std::string> out;
  for (const BackendObject& claim : claims) {
    if (claim.key.starts_with(kVolumes)) out.push_back(claim.key);
  }
  return out;
}

Status Claims::clean(const IsNeeded& is_needed) {
  const std::string creates = create_key("");
  const std::string volumes = volume_key("");
  TRY_ASSIGN(const auto claims, list());
  const std::set<std::string> held = held_->keys();
  for (const BackendObject& claim : claims) {
    if (held.contains(claim.key)) continue;
    bool mine = claim.key.starts_with(creates) || claim.key.starts_with(collect_prefix());
    if (claim.key.starts_with(volumes)) {
      const std::string id = claim.key.substr(volumes.size());
      const bool restoring = std::ranges::any_of(
          claims, [&](const BackendObject& one) { return one.key.starts_with(creates + id); });
      mine = !is_needed(id, restoring);
    }
    if (claim.key == kCollectClaims) {
      const auto owner = backend_.get(claim.key, 4 * kKiB);
      mine = owner.ok() && as_text(*owner) == server_id_;
    }
    if (mine) TRY(backend_.remove(claim.key));
  }
  return {};
}

}  // namespace strata::repository
