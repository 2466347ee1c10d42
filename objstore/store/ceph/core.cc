// Opens the pool, runs background tasks, and names and removes stripe objects.
#include "objstore/store/ceph/core.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "common/net/ceph/data_pool.h"
#include "common/runtime/async/when_all.h"
#include "objstore/store/ceph/data_pool.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr uint64_t kRemovedAtOnce = 16;
// Timeout for unresponsive OSDs. Ceph fails over from one that is down in about 25 seconds.
constexpr std::chrono::seconds kOsdTimeout{30};

async::detail::Detached run_counted(store::Background& background,
                                    std::function<async::Task<void>()> make) {
  {
    async::Task<void> task = make();
    co_await std::move(task);
  }
  make = nullptr;
  background.leave();
}

async::Task<int> remove_stripe(std::shared_ptr<ceph::PoolConnection> connection, store::BlobId blob,
                               uint64_t number) {
  std::string object = stripe_object(blob, number);
  WriteOp op(std::move(connection));
  op.kept(how_kept(blob));
  op.remove_object();
  const int rc = co_await op.run(std::move(object));
  co_return rc;
}

}  // namespace

Core::Core(std::unique_ptr<ceph::Pool> the_pool, async::BlockingPool& blocking_pool,
           std::unique_ptr<async::LoopThread> the_thread, const io::Clock& the_clock,
           MemoryAccount* account)
    : pool(std::move(the_pool)),
      thread(std::move(the_thread)),
      clock(the_clock),
      memory(account),
      shards(*pool),
      blocking(blocking_pool),
      background(blocking_pool),
      coordinator({*pool, blocking_pool, thread->loop(), background,
                   [this] { return open_pool(pool->name()); },
                   [this] { return run(names.open()); }}),
      names(*pool, coordinator) {}

Result<std::unique_ptr<ceph::Pool>> open_pool(const std::string& name) {
  TRY_ASSIGN(const std::shared_ptr<ceph::Cluster> cluster, ceph::Cluster::connect(kOsdTimeout));
  return cluster->open_pool(name, ceph::kStoreNamespace);
}

Status Core::check_serves() const {
  if (coordinator.serves() || &async::EventLoop::current() == &thread->loop()) return {};
  return cluster_error(kErrBlocklisted, {});
}

void Core::run_later(std::function<async::Task<void>()> task) {
  background.enter();
  thread->loop().post([this, task = std::move(task)] { run_counted(background, task); });
}

Status Core::run(async::Task<Status> task) {
  return run_on(thread->loop(), std::move(task));
}

std::string stripe_object(const store::BlobId& blob, uint64_t number) {
  return fmt::format("body.{}.{}", codec::to_hex(Bytes(blob.bytes)), number);
}

async::Task<Result<uint64_t>> remove_stripes(Core& core, store::BlobId blob, uint64_t first,
                                             uint64_t last) {
  const std::shared_ptr<ceph::PoolConnection> connection = core.pool->now();
  CO_TRY(co_await open_body_pool(core, connection, blob));
  uint64_t removed = 0;
  for (; first < last; first += kRemovedAtOnce) {
    std::vector<async::Task<int>> removals;
    for (uint64_t i = first; i < std::min(last, first + kRemovedAtOnce); ++i) {
      removals.push_back(remove_stripe(connection, blob, i));
    }
    const std::vector<int> results = co_await async::when_all(std::move(removals));
    for (const int rc : results) {
      if (rc >= 0) ++removed;
      if (rc < 0 && rc != kErrNotFound) {
        co_return cluster_error(rc, "removing a body");
      }
    }
  }
  co_return removed;
}

}  // namespace strata::ceph_store
