// WriterLock: one gateway writes to an image, by RBD's exclusive lock.
//
// A gateway that dies leaves the lock and a row that says whose it was (records.h). Another one
// that needs it asks who lives (bulletin.h). If the owner's process is known to have ended, or it
// stays silent for ceph::kSilenceMax, the cluster is told to take nothing more from it (fencing),
// and only then its lock is taken. So what it still had under way never arrives after the first
// write of the new owner. An owner that may be alive is fenced for a write only, never for a client
// that just connects, nor for a snapshot.
//
// A lock that no gateway has is another program's, as QEMU's: that is asked for it, as RBD's
// clients do, and broken by librbd when its owner has been gone for half a minute.
//
// Thread rule: from any thread. All but `held` and `put_off` wait for the cluster.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "blockdev/rbd/image.h"
#include "blockdev/rbd/records.h"
#include "common/base/mutex.h"
#include "common/ceph/silences.h"

namespace strata::rbd {

enum class Heard : uint8_t {
  kAnswers,
  kSilent,   // but not for long
  kOverdue,  // for so long that it may be fenced
};

// The gateways of the pool, as one of them sees them.
struct Peers {
  uint64_t own = 0;  // the client as which this one answers
  std::function<Result<Heard>(uint64_t client)> ask;
  const ceph::Silences& silences;
};

class WriterLock {
 public:
  // The image outlives this.
  WriterLock(Image& image, std::shared_ptr<Records> records, volume::Metadata volume, Peers peers)
      : image_(image),
        records_(std::move(records)),
        volume_(std::move(volume)),
        peers_(std::move(peers)) {}
  ~WriterLock() { leave(); }
  WriterLock(const WriterLock&) = delete;
  WriterLock& operator=(const WriterLock&) = delete;

  // kConflict, naming the gateway that writes.
  [[nodiscard]] Status enter();
  // The same, but if the owner is silent the lock is put off until the first write.
  [[nodiscard]] Status enter_or_put_off();
  // For that write. kConflict also if the owner has answered or changed since: then what the
  // client has read may be out of date.
  [[nodiscard]] Status enter_late();
  void leave() noexcept;
  [[nodiscard]] bool held() const noexcept { return held_.load(std::memory_order_acquire); }
  [[nodiscard]] bool put_off() const noexcept { return put_off_.load(std::memory_order_acquire); }

  // Before a change that librbd has the lock's owner make, and for which it would fence a silent
  // one itself: waits until the owner answers. kBusy if it does not, unless it may be fenced.
  [[nodiscard]] Status reach_owner(bool may_fence);

 private:
  // Nothing: the lock is free or this gateway's, or nobody knows its owner. It can be asked for.
  [[nodiscard]] Result<std::optional<WriterRecord>> other_owner();
  [[nodiscard]] bool has_ended(const WriterRecord& owner) const;
  // Asks until it answers or is overdue.
  [[nodiscard]] Result<Heard> wait_for(const WriterRecord& owner);
  [[nodiscard]] Status fence(const WriterRecord& owner);
  [[nodiscard]] Status take() REQUIRES(mutex_);
  [[nodiscard]] Status begin_as_owner() REQUIRES(mutex_);
  void give_back() noexcept REQUIRES(mutex_);
  [[nodiscard]] Error in_use(const WriterRecord& owner) const;

  Image& image_;
  const std::shared_ptr<Records> records_;
  const volume::Metadata volume_;
  const Peers peers_;
  std::atomic<bool> held_{false};
  std::atomic<bool> put_off_{false};
  Mutex mutex_;                                   // held while the lock is taken or given back
  WriterRecord silent_owner_ GUARDED_BY(mutex_);  // for whom the lock was put off
  SteadyTime put_off_at_ GUARDED_BY(mutex_){};
};

// What a gateway is called in messages to others: this host's name.
[[nodiscard]] std::string host_name();

}  // namespace strata::rbd
