// Builds blob ids and reserves their ranges in this server's registration.
#include "objstore/cluster/blob_names.h"

#include "common/base/log.h"
#include "objstore/cluster/operations.h"

namespace strata::cluster {
namespace {

constexpr uint64_t kStatedAtOnce = 1024;

uint64_t count_of(const replica::BlobId& blob) noexcept {
  return ~load_big<uint64_t>(blob.bytes.data());
}

}  // namespace

// The newest sorts first: of the bodies of one key, that is the one that is read.
replica::BlobId make_blob_id(uint64_t gateway, uint64_t count) noexcept {
  replica::BlobId blob;
  store_big(blob.bytes.data(), ~count);
  store_big(blob.bytes.data() + sizeof(uint64_t), gateway);
  return blob;
}

async::Task<Status> BlobNames::open() {
  CO_TRY_ASSIGN(std::string address, pool_.cluster().address());
  {
    const MutexLock lock(mutex_);
    gateway_ = line_.number();
    said_ = {.address = std::move(address), .life_sign = pool_.cluster().life_sign().text()};
    stated_ = next_;
    open_.clear();
  }
  Status stated = co_await state_more();
  co_return stated;
}

async::Task<void> BlobNames::close() {
  WriteOp op(pool_);
  {
    const MutexLock lock(mutex_);
    if (open_.empty()) {
      op.erase(registration_name(gateway_));
    } else {
      // Peers must not wait for this server to respond.
      const Registration left{said_.address, *open_.begin(), stated_,
                              std::string(ceph::LifeSign::kEnded)};
      op.set(registration_name(gateway_), render_registration(left));
    }
  }
  const int answer = co_await op.run(Line::kObject);
  if (answer < 0) log::warning("cluster.leave", {{"errno", -answer}});
}

async::Task<Status> BlobNames::state_more() {
  const async::KeyMutex::Guard alone = co_await stating_.lock("names");
  Registration registration;
  uint64_t gateway = 0;
  {
    const MutexLock lock(mutex_);
    if (next_ < stated_) co_return Status();
    gateway = gateway_;
    registration = said_;
    registration.first_blob = open_.empty() ? next_ : *open_.begin();
    registration.last_blob = next_ + kStatedAtOnce;
  }
  WriteOp op(pool_);
  op.set(registration_name(gateway), render_registration(registration));
  const int answer = co_await op.run(Line::kObject);
  if (answer < 0) co_return cluster_error(answer, "registering with the other gateways");
  const MutexLock lock(mutex_);
  if (gateway == gateway_) stated_ = registration.last_blob;
  co_return Status();
}

replica::BlobId BlobNames::next_small() noexcept {
  return make_blob_id(line_.number(), next_small_.fetch_add(1, std::memory_order_relaxed));
}

async::Task<Result<replica::BlobId>> BlobNames::next() {
  while (true) {
    {
      const MutexLock lock(mutex_);
      if (next_ < stated_) co_return make_blob_id(gateway_, next_++);
    }
    CO_TRY(co_await state_more());
  }
}

void BlobNames::begin(const replica::BlobId& blob) {
  const MutexLock lock(mutex_);
  open_.insert(count_of(blob));
}

void BlobNames::end(const replica::BlobId& blob) {
  const MutexLock lock(mutex_);
  open_.erase(count_of(blob));
}

}  // namespace strata::cluster
