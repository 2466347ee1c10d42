// Builds blob ids and reserves their ranges in this server's registration.
#include "objstore/store/ceph/blob_id_allocator.h"

#include "common/base/log.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr uint64_t kStatedAtOnce = 1024;

uint64_t count_of(const store::BlobId& blob) noexcept {
  return ~load_big<uint64_t>(blob.bytes.data());
}

}  // namespace

// Newer ids sort first, because a read wants the newest of a key's blobs.
store::BlobId make_blob_id(uint64_t server, uint64_t count) noexcept {
  store::BlobId blob;
  store_big(blob.bytes.data(), ~count);
  store_big(blob.bytes.data() + sizeof(uint64_t), server);
  return blob;
}

async::Task<Status> BlobIdAllocator::open() {
  CO_TRY_ASSIGN(std::string address, pool_.cluster().address());
  {
    const MutexLock lock(mutex_);
    peer_ = coordinator_.number();
    registration_ = {.address = std::move(address),
                     .liveness_token = pool_.cluster().liveness_token().text()};
    reserved_ = next_;
    open_.clear();
  }
  Status stated = co_await reserve_more();
  co_return stated;
}

async::Task<void> BlobIdAllocator::close() {
  WriteOp op(pool_);
  {
    const MutexLock lock(mutex_);
    if (open_.empty()) {
      op.erase(registration_name(peer_));
    } else {
      // Peers must not wait for this server to respond.
      const Registration left{registration_.address, *open_.begin(), reserved_,
                              std::string(ceph::LivenessToken::kEnded)};
      op.set(registration_name(peer_), render_registration(left));
    }
  }
  const int rc = co_await op.run(CephCoordinator::kObject);
  if (rc < 0) log::warning("cluster.leave", {{"errno", -rc}});
}

async::Task<Status> BlobIdAllocator::reserve_more() {
  const async::KeyMutex::Guard alone = co_await reserving_.lock("names");
  Registration registration;
  uint64_t peer = 0;
  {
    const MutexLock lock(mutex_);
    if (next_ < reserved_) co_return Status();
    peer = peer_;
    registration = registration_;
    registration.first_blob = open_.empty() ? next_ : *open_.begin();
    registration.last_blob = next_ + kStatedAtOnce;
  }
  WriteOp op(pool_);
  op.set(registration_name(peer), render_registration(registration));
  const int rc = co_await op.run(CephCoordinator::kObject);
  if (rc < 0) co_return cluster_error(rc, "registering with the other gateways");
  const MutexLock lock(mutex_);
  if (peer == peer_) reserved_ = registration.last_blob;
  co_return Status();
}

store::BlobId BlobIdAllocator::next_small() noexcept {
  return make_blob_id(coordinator_.number(), next_small_.fetch_add(1, std::memory_order_relaxed));
}

async::Task<Result<store::BlobId>> BlobIdAllocator::next() {
  while (true) {
    {
      const MutexLock lock(mutex_);
      if (next_ < reserved_) co_return make_blob_id(peer_, next_++);
    }
    CO_TRY(co_await reserve_more());
  }
}

void BlobIdAllocator::begin(const store::BlobId& blob) {
  const MutexLock lock(mutex_);
  open_.insert(count_of(blob));
}

void BlobIdAllocator::end(const store::BlobId& blob) {
  const MutexLock lock(mutex_);
  open_.erase(count_of(blob));
}

}  // namespace strata::ceph_store
