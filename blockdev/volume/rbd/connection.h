// Connection: one of this server's connections to the Ceph pool that holds the volumes.
//
// Once a peer has fenced it (writer_lock.h), it is lost for good and the cluster executes none of
// its requests. Volumes opened later get a new connection.
//
// Thread rule: from any thread.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/volume/rbd/rbd_functions.h"
#include "common/base/mutex.h"
#include "common/net/ceph/cluster.h"

namespace strata::rbd {

class Connection {
 public:
  // With one thread a request costs less. But such a connection hangs for ever if it opens an image
  // whose data pool is gone, so it is only for images without a data pool.
  enum class Threads : uint8_t { kSeveral, kOne };
  // cluster: a shared cluster handle, or null to open a private one.
  [[nodiscard]] static Result<std::shared_ptr<Connection>> open(
      const std::string& pool, std::shared_ptr<ceph::Cluster> cluster, Threads threads);

  [[nodiscard]] const RbdFunctions& api() const noexcept { return api_; }
  [[nodiscard]] const ceph::Pool& pool() const noexcept { return *pool_; }
  [[nodiscard]] rados_ioctx_t handle() const noexcept { return pool_->handle(); }
  [[nodiscard]] Threads threads() const noexcept { return threads_; }
  [[nodiscard]] bool lost() const noexcept { return lost_.load(std::memory_order_relaxed); }

  // Asks the monitors whether the pool, or its data pool, is full: kNoSpace if so.
  [[nodiscard]] Status check_space();
  // Whether the last check found the drives full, as opposed to a quota reached. Ceph would then
  // still fill holes in objects and copy objects for snapshots, until a drive runs out of blocks
  // and fails.
  [[nodiscard]] bool drives_full() const noexcept {
    return drives_full_.load(std::memory_order_relaxed);
  }
  // Adopts the result of a check on another connection.
  void set_drives_full(bool full) noexcept { drives_full_ = full; }
  // The data pool for new images; empty: as in ceph.conf, by default the pool itself.
  [[nodiscard]] Result<std::string> pool_for_data();

  // Converts a negative result of a Ceph call to an Error.
  [[nodiscard]] Error error(int64_t result, std::string_view what) noexcept;
  // Marks the connection as lost if the result shows that it was fenced.
  void record_result(int64_t result) noexcept;

 private:
  Connection(const RbdFunctions& api, std::unique_ptr<ceph::Pool> pool, Threads threads)
      : api_(api), pool_(std::move(pool)), threads_(threads) {}
  const RbdFunctions& api_;
  const std::unique_ptr<ceph::Pool> pool_;
  const Threads threads_;
  std::atomic<bool> lost_{false};
  std::atomic<bool> drives_full_{false};
};

// The connections of open volumes. Ceph fences a connection, not an image, so each volume gets its
// own, up to a limit. A server that loses one volume then keeps the others.
class DiskConnections {
 public:
  // Of each kind. Each connection costs a dozen threads or more.
  static constexpr size_t kConnectionsMax = 16;

  explicit DiskConnections(std::string pool) : pool_(std::move(pool)) {}
  // An unused connection of this kind, or else the least used one.
  [[nodiscard]] Result<std::shared_ptr<Connection>> take(Connection::Threads threads);
  // Closes lost connections, and all unused ones but one of each kind.
  void close_spare();
  void set_drives_full(bool full);

 private:
  const std::string pool_;
  Mutex mutex_;
  std::vector<std::shared_ptr<Connection>> connections_ GUARDED_BY(mutex_);
};

}  // namespace strata::rbd
