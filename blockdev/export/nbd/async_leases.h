// AsyncLeases: acquires and releases export leases that may block (ExportTable::may_wait) on worker
// threads, so that they do not stall other clients' requests.
//
// Thread rule: from any thread. stop() and the destructor wait for all that is in progress.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "blockdev/device/export_table.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::nbd {

class AsyncLeases {
 public:
  using Lease = std::unique_ptr<device::ExportLease>;
  // The future result of acquire().
  class PendingLease {
   public:
    // nullopt while pending; then the result of lease_for(), once.
    [[nodiscard]] std::optional<Result<Lease>> take() {
      const MutexLock lock(mutex_);
      return std::exchange(lease_, std::nullopt);
    }
    [[nodiscard]] bool is_done() const {
      const MutexLock lock(mutex_);
      return lease_.has_value();
    }

   private:
    friend class AsyncLeases;
    mutable Mutex mutex_;
    std::optional<Result<Lease>> lease_ GUARDED_BY(mutex_);
  };

  // The table outlives this.
  explicit AsyncLeases(device::ExportTable& exports) : exports_(exports) {}

  [[nodiscard]] std::shared_ptr<PendingLease> acquire(std::string name, std::string client);
  // Releases a lease that is no longer needed, pending or not.
  void give_back(std::shared_ptr<PendingLease> wanted);
  void give_back(Lease lease);
  // Call after the last acquire(). Later calls of give_back() release synchronously.
  void stop() { queue_.stop(); }

 private:
  // Threads start on demand. Further work is queued, behind leases that may wait for Ceph.
  static constexpr size_t kThreadsMax = 8;
  void run(std::function<void()> work);

  device::ExportTable& exports_;
  worker::JobQueue queue_{"opening a volume", kThreadsMax};
};

}  // namespace strata::nbd
