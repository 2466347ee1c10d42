// WriterLock: lets one server at a time write to an image, with RBD's exclusive lock and fencing.
//
// A server that dies leaves the lock, and a row that names it as the owner (records.h). A server
// that needs the lock probes its peers (PeerNotifier). If the owner's process is known to have
// exited, or it stays silent for ceph::kSilenceMax, it is fenced (blocklisted), and only then is
// the lock taken. So none of its writes can arrive after the new owner's first. An owner that may
// be alive is fenced only for a write, never for a mere connection or a snapshot.
//
// A lock held by another program, such as QEMU, is requested as any RBD client would. librbd breaks
// it once its owner has been gone for half a minute.
//
// Thread rule: from any thread. All but `held` and `deferred` wait for the cluster.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "blockdev/volume/rbd/image.h"
#include "blockdev/volume/rbd/records.h"
#include "common/base/mutex.h"
#include "common/net/ceph/failure_detector.h"

namespace strata::rbd {

enum class Liveness : uint8_t {
  kAlive,
  kSilent,   // unresponsive, but not yet for long
  kOverdue,  // unresponsive for so long that it may be fenced
};

// This server's view of the other servers of the pool.
struct Peers {
  uint64_t own = 0;  // this server's client number in probes
  std::function<Result<Liveness>(uint64_t client)> probe;
  const ceph::FailureDetector& failure_detector;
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

  // Acquires the lock. kConflict names the server that holds it.
  [[nodiscard]] Status enter();
  // The same, but if the owner is silent, locking is deferred until the first write.
  [[nodiscard]] Status enter_or_defer();
  // Takes a deferred lock. Also kConflict if the owner has responded or changed since, because data
  // that the client has read may be stale.
  [[nodiscard]] Status enter_deferred();
  void leave() noexcept;
  [[nodiscard]] bool held() const noexcept { return held_.load(std::memory_order_acquire); }
  [[nodiscard]] bool deferred() const noexcept { return deferred_.load(std::memory_order_acquire); }

  // Waits until the lock's owner responds. Call before an operation that librbd forwards to the
  // owner, since librbd would fence a silent one. kBusy if there is no response, unless may_fence.
  [[nodiscard]] Status reach_owner(bool may_fence);

 private:
  // Nullopt if the lock is free, is this server's, or has an unknown owner. It can then be
  // requested.
  [[nodiscard]] Result<std::optional<WriterRecord>> other_owner();
  [[nodiscard]] bool has_ended(const WriterRecord& owner) const;
  // Probes the owner until it responds or is overdue.
  [[nodiscard]] Result<Liveness> wait_for(const WriterRecord& owner);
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
  std::atomic<bool> deferred_{false};
  Mutex mutex_;                                   // held while the lock is taken or given back
  WriterRecord silent_owner_ GUARDED_BY(mutex_);  // the owner when locking was deferred
  SteadyTime deferred_at_ GUARDED_BY(mutex_){};
};

// This host's name, which identifies the server in messages to peers.
[[nodiscard]] std::string host_name();

}  // namespace strata::rbd
