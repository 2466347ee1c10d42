// AsyncLeases: the jobs that acquire and release leases.
#include "blockdev/export/nbd/async_leases.h"

#include <utility>

namespace strata::nbd {

std::shared_ptr<AsyncLeases::PendingLease> AsyncLeases::acquire(std::string name,
                                                                std::string client) {
  auto wanted = std::make_shared<PendingLease>();
  run([this, wanted, name = std::move(name), client = std::move(client)] {
    Result<Lease> lease = exports_.lease_for(name, client);
    const MutexLock lock(wanted->mutex_);
    wanted->lease_ = std::move(lease);
  });
  return wanted;
}

void AsyncLeases::give_back(std::shared_ptr<PendingLease> wanted) {
  // This task and the acquiring task share the lease; the one that ends last releases it.
  run([wanted = std::move(wanted)]() mutable { wanted.reset(); });
}

void AsyncLeases::give_back(Lease lease) {
  // std::function needs a copyable target.
  run([lease = std::make_shared<Lease>(std::move(lease))]() mutable { lease.reset(); });
}

void AsyncLeases::run(std::function<void()> work) {
  // NOLINTNEXTLINE(bugprone-use-after-move): a refused job is not moved from, and runs inline
  if (!queue_.post(std::move(work)).ok()) work();
}

}  // namespace strata::nbd
