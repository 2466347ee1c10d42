// BlobNames: ids for bodies, such that what a dead gateway left behind can be found.
//
// An id has the gateway's number and a counter. Before the gateway uses a number of the counter, it
// has said in the cluster that it may. So whatever a dead one wrote and no row refers to has a
// number from its last statement.
//
// Thread rule: any thread; tasks on any event loop.
#pragma once

#include <atomic>
#include <set>

#include "common/async/key_mutex.h"
#include "common/async/task.h"
#include "common/base/mutex.h"
#include "objstore/cluster/gateways.h"

namespace strata::cluster {

[[nodiscard]] replica::BlobId make_blob_id(uint64_t gateway, uint64_t count) noexcept;

class BlobNames {
 public:
  // The counter of small bodies begins here.
  static constexpr uint64_t kSmallNames = uint64_t{1} << 63;

  BlobNames(const ceph::Pool& pool, const Line& line) : pool_(pool), line_(line) {}

  // The first statement; again after this process has got another number. What has begun before has
  // been cut off then, and is looked for by others.
  [[nodiscard]] async::Task<Status> open();
  // Nothing was left behind: the statement goes. Otherwise the reclaimer of another gateway looks.
  [[nodiscard]] async::Task<void> close();

  // Of a body that will surely lie beside its row: there is nothing to find after a death.
  [[nodiscard]] replica::BlobId next_small() noexcept;
  [[nodiscard]] async::Task<Result<replica::BlobId>> next();
  // Objects of that body may exist without a row, from begin until end.
  void begin(const replica::BlobId& blob);
  void end(const replica::BlobId& blob);

 private:
  [[nodiscard]] async::Task<Status> state_more();
  const ceph::Pool& pool_;
  const Line& line_;
  std::atomic<uint64_t> next_small_{kSmallNames};
  async::KeyMutex stating_;
  Mutex mutex_;
  uint64_t gateway_ GUARDED_BY(mutex_) = 0;
  Registration said_ GUARDED_BY(mutex_);  // but for the numbers
  uint64_t next_ GUARDED_BY(mutex_) = 1;
  uint64_t stated_ GUARDED_BY(mutex_) = 1;  // numbers below it may be used
  std::set<uint64_t> open_ GUARDED_BY(mutex_);
};

}  // namespace strata::cluster
