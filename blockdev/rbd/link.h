// Link: one of this gateway's connections to the pool that holds the volumes.
//
// When another gateway has fenced it (writer_lock.h), nothing that goes over the link is
// carried out any more: it is lost, and stays so. Volumes that are opened later get a new one.
//
// Thread rule: from any thread.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/rbd/rbd_functions.h"
#include "common/base/mutex.h"
#include "common/ceph/cluster.h"

namespace strata::rbd {

class Link {
 public:
  // cluster: a connection that others use too, or null: one of its own.
  [[nodiscard]] static Result<std::shared_ptr<Link>> open(const std::string& pool,
                                                          std::shared_ptr<ceph::Cluster> cluster);

  [[nodiscard]] const RbdFunctions& api() const noexcept { return api_; }
  [[nodiscard]] const ceph::Pool& pool() const noexcept { return *pool_; }
  [[nodiscard]] rados_ioctx_t handle() const noexcept { return pool_->handle(); }
  [[nodiscard]] bool lost() const noexcept { return lost_.load(std::memory_order_relaxed); }

  // Asks the monitors whether the pool, or its data pool, is full: kNoSpace if so.
  [[nodiscard]] Status look_for_room();
  // At the last look, and not by a quota. Ceph would go on filling the holes of objects then, and
  // copying them for snapshots, until a drive has no block left and fails.
  [[nodiscard]] bool drives_full() const noexcept {
    return drives_full_.load(std::memory_order_relaxed);
  }
  // What another link to the pool has seen.
  void note_drives_full(bool full) noexcept { drives_full_ = full; }
  // Where the bytes of a new image go; empty: as ceph.conf says, by default into the pool itself.
  [[nodiscard]] Result<std::string> pool_for_data();

  // The error of a call that gave this, which is below 0.
  [[nodiscard]] Error error(int64_t result, std::string_view what) noexcept;
  // Takes note of a request's result.
  void note(int64_t result) noexcept;

 private:
  Link(const RbdFunctions& api, std::unique_ptr<ceph::Pool> pool)
      : api_(api), pool_(std::move(pool)) {}
  const RbdFunctions& api_;
  const std::unique_ptr<ceph::Pool> pool_;
  std::atomic<bool> lost_{false};
  std::atomic<bool> drives_full_{false};
};

// The links of open volumes. Ceph fences a connection, not an image, so each volume gets its own as
// far as there are enough: taking one volume from a gateway leaves it the others.
class DiskLinks {
 public:
  // Each costs a dozen threads.
  static constexpr size_t kLinksMax = 16;

  explicit DiskLinks(std::string pool) : pool_(std::move(pool)) {}
  // One that no volume uses, or else the one that the fewest do.
  [[nodiscard]] Result<std::shared_ptr<Link>> take();
  // Ends those that are lost, and all but one of those that nobody uses.
  void end_spare();
  void note_drives_full(bool full);

 private:
  const std::string pool_;
  Mutex mutex_;
  std::vector<std::shared_ptr<Link>> links_ GUARDED_BY(mutex_);
};

}  // namespace strata::rbd
