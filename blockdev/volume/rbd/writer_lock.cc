// WriterLock: acquires the lock, probes its owner, and fences it.
#include "blockdev/volume/rbd/writer_lock.h"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <thread>

#include "blockdev/volume/catalog.h"
#include "common/base/log.h"

namespace strata::rbd {
namespace {

// Attempts to acquire the lock: a peer may take it between two checks.
constexpr int kEnterTries = 5;
// Pause between probes: a probe returns at once if there is no watcher to wait for.
constexpr std::chrono::milliseconds kProbeInterval{250};
constexpr std::chrono::seconds kWaitMax{60};

}  // namespace

std::string host_name() {
  constexpr size_t kNameMax = 256;
  std::array<char, kNameMax> name{};
  if (gethostname(name.data(), name.size() - 1) != 0 || name.front() == '\0') return "unknown";
  return name.data();
}

Error WriterLock::in_use(const WriterRecord& owner) const {
  return Error(Code::kConflict, volume::kInUseReason,
               fmt::format("the volume '{}' is in use for writing through the gateway on {}",
                           volume_.name, owner.host));
}

Result<std::optional<WriterRecord>> WriterLock::other_owner() {
  TRY_ASSIGN(const std::string address, image_.lock_owner());
  if (address.empty()) return std::optional<WriterRecord>();
  TRY_ASSIGN(std::optional<WriterRecord> writer, records_->writer(volume_.id));
  if (writer && (writer->address != address || writer->client == peers_.own)) writer.reset();
  return writer;
}

bool WriterLock::has_ended(const WriterRecord& owner) const {
  return image_.connection().pool().cluster().liveness_token().has_ended(owner.liveness_token);
}

Result<Liveness> WriterLock::wait_for(const WriterRecord& owner) {
  const SteadyTime began = std::chrono::steady_clock::now();
  while (!has_ended(owner)) {
    const SteadyTime asked = std::chrono::steady_clock::now();
    TRY_ASSIGN(const Liveness liveness, peers_.probe(owner.client));
    if (liveness != Liveness::kSilent) return liveness;
    if (asked - began > kWaitMax) {
      return Error(Code::kTimeout, "the cluster is too slow to tell which gateways live");
    }
    std::this_thread::sleep_until(asked + kProbeInterval);
  }
  return Liveness::kOverdue;
}

Status WriterLock::fence(const WriterRecord& owner) {
  // The owner may have released the lock meanwhile.
  TRY_ASSIGN(const std::string address, image_.lock_owner());
  if (address != owner.address) return {};
  log::warning("volume.gateway_fenced",
               {{"volume", volume_.name}, {"gateway", owner.host}, {"address", owner.address}});
  return image_.break_lock(owner.address);
}

Status WriterLock::take() {
  for (int tries = 0; tries < kEnterTries; ++tries) {
    TRY_ASSIGN(const std::optional<WriterRecord> owner, other_owner());
    if (owner) {
      TRY_ASSIGN(const Liveness liveness, wait_for(*owner));
      if (liveness == Liveness::kAlive) return in_use(*owner);
      TRY(fence(*owner));
      continue;
    }
    const Status taken = image_.acquire_lock();
    if (!taken.ok() && taken.error().code == Code::kConflict) continue;
    TRY(taken);
    Status begun = begin_as_owner();
    if (!begun.ok()) give_back();
    return begun;
  }
  return Error(Code::kConflict, volume::kInUseReason,
               fmt::format("the volume '{}' is in use for writing by another client of Ceph's; "
                           "`rbd status` and `rbd lock list` show it",
                           volume_.name));
}

Status WriterLock::begin_as_owner() {
  // Before the first write, so that a successor knows which client to fence.
  TRY_ASSIGN(const std::string address, image_.lock_owner());
  TRY(records_->set_writer(
      volume_.id,
      {.address = address,
       .client = peers_.own,
       .host = host_name(),
       .liveness_token = image_.connection().pool().cluster().liveness_token().text()}));
  held_ = true;
  deferred_ = false;
  return {};
}

Status WriterLock::enter() {
  const MutexLock lock(mutex_);
  return held_ ? Status() : take();
}

Status WriterLock::enter_or_defer() {
  // If a first write is already waiting for the owner, its outcome applies to this client too.
  if (!mutex_.try_lock()) return {};
  const MutexLock lock(mutex_, std::adopt_lock);
  if (held_) return {};
  TRY_ASSIGN(const std::optional<WriterRecord> owner, other_owner());
  if (!owner || has_ended(*owner)) return take();
  TRY_ASSIGN(const Liveness liveness, peers_.probe(owner->client));
  if (liveness == Liveness::kAlive) return in_use(*owner);
  silent_owner_ = *owner;
  deferred_at_ = std::chrono::steady_clock::now();
  deferred_ = true;
  return {};
}

Status WriterLock::enter_deferred() {
  const MutexLock lock(mutex_);
  if (held_) return {};
  TRY_ASSIGN(const std::optional<WriterRecord> owner, other_owner());
  if (!owner || owner->address != silent_owner_.address) return in_use(silent_owner_);
  if (peers_.failure_detector.answered_since(owner->client, deferred_at_)) return in_use(*owner);
  TRY_ASSIGN(const Liveness liveness, wait_for(*owner));
  if (liveness == Liveness::kAlive) return in_use(*owner);
  TRY(fence(*owner));
  return take();
}

Status WriterLock::reach_owner(bool may_fence) {
  TRY_ASSIGN(const std::optional<WriterRecord> owner, other_owner());
  if (!owner) return {};
  TRY_ASSIGN(const Liveness liveness, wait_for(*owner));
  if (liveness == Liveness::kAlive) return {};
  if (may_fence || has_ended(*owner)) return fence(*owner);
  return Error(
      Code::kBusy,
      fmt::format("the gateway on {} writes to the volume '{}' and does not answer; try "
                  "again when it is back, or when a client has written through another one",
                  owner->host, volume_.name));
}

void WriterLock::leave() noexcept {
  const MutexLock lock(mutex_);
  deferred_ = false;
  if (held_.exchange(false)) give_back();
}

void WriterLock::give_back() noexcept {
  if (image_.connection().lost()) return;
  const Status cleared = records_->clear_writer(volume_.id);
  if (!cleared.ok()) {
    log::warning("volume.writer_left",
                 {{"volume", volume_.name}, {"error", cleared.error().message}});
  }
  image_.release_lock();
}

}  // namespace strata::rbd
