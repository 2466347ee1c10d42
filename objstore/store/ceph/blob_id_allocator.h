// BlobIdAllocator: allocates blob ids so that a dead server's orphaned blobs can be found.
//
// An id consists of the server's number and a counter. A server reserves counter values in its
// Registration before using them, so all its orphans lie in the range that it registered last.
//
// Thread rule: any thread; tasks on any event loop.
#pragma once

#include <atomic>
#include <set>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/async/task.h"
#include "objstore/store/ceph/ceph_coordinator.h"

namespace strata::ceph_store {

[[nodiscard]] store::BlobId make_blob_id(uint64_t server, uint64_t count) noexcept;

class BlobIdAllocator {
 public:
  // The counter of small bodies begins here.
  static constexpr uint64_t kSmallNames = uint64_t{1} << 63;

  BlobIdAllocator(const ceph::Pool& pool, const CephCoordinator& coordinator)
      : pool_(pool), coordinator_(coordinator) {}

  // Makes the first reservation. Called again after this server rejoins under a new number; its
  // earlier writes are fenced by then, and peers clean them up.
  [[nodiscard]] async::Task<Status> open();
  // Removes the registration if no orphans remain. Otherwise a peer's reclaimer looks for them.
  [[nodiscard]] async::Task<void> close();

  // An id for a blob that is certain to be stored inline with its row, and so cannot be orphaned.
  [[nodiscard]] store::BlobId next_small() noexcept;
  [[nodiscard]] async::Task<Result<store::BlobId>> next();
  // Between begin() and end(), the blob's RADOS objects may exist without a row.
  void begin(const store::BlobId& blob);
  void end(const store::BlobId& blob);

 private:
  [[nodiscard]] async::Task<Status> reserve_more();
  const ceph::Pool& pool_;
  const CephCoordinator& coordinator_;
  std::atomic<uint64_t> next_small_{kSmallNames};
  async::KeyMutex reserving_{1};
  Mutex mutex_;
  uint64_t peer_ GUARDED_BY(mutex_) = 0;
  Registration registration_ GUARDED_BY(mutex_);  // except for its range
  uint64_t next_ GUARDED_BY(mutex_) = 1;
  uint64_t reserved_ GUARDED_BY(mutex_) = 1;  // numbers below it may be used
  std::set<uint64_t> open_ GUARDED_BY(mutex_);
};

}  // namespace strata::ceph_store
