// Takes the worker's lease for the length of one pass.
#include "objstore/store/ceph/leased_worker.h"

namespace strata::ceph_store {
namespace {

constexpr Duration kLeaseRetryInterval = std::chrono::seconds(30);

}  // namespace

Result<worker::Step> LeasedWorker::step() {
  if (!lease_ || !lease_->held()) {
    lease_.reset();
    Result<std::unique_ptr<store::Lease>> lease =
        loops_.run(others_.lease("worker." + std::string(name())));
    elsewhere_ = !lease.ok() && lease.error().code == Code::kBusy;
    if (elsewhere_) return worker::Step{.bytes = 0, .more = false, .wait = kLeaseRetryInterval};
    if (!lease.ok()) return std::move(lease).error();
    lease_ = std::move(*lease);
  }
  Result<worker::Step> done = worker_.step();
  // Release the lease, so that any server can run the next pass.
  if (!done.ok() || !done->more) lease_.reset();
  return done;
}

worker::Progress LeasedWorker::progress() const {
  worker::Progress progress = worker_.progress();
  if (elsewhere_) progress.note = "another server of this store does it";
  return progress;
}

}  // namespace strata::ceph_store
