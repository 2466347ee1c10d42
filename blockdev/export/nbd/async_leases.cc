// AsyncLeases: the on-demand worker threads and their queue.
#include "blockdev/export/nbd/async_leases.h"

#include <utility>

#include "common/base/thread.h"

namespace strata::nbd {

void AsyncLeases::stop() {
  std::vector<std::thread> threads;
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
    threads.swap(threads_);
  }
  changed_.notify_all();
  for (std::thread& thread : threads) thread.join();
}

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
  {
    const MutexLock lock(mutex_);
    if (!stopping_ && idle_ <= waiting_.size() && threads_.size() < kThreadsMax) {
      auto thread = start_thread("opening a volume", [this] { work_on(); });
      if (thread.ok()) threads_.push_back(std::move(thread).value());
    }
    if (!threads_.empty()) {
      waiting_.push_back(std::move(work));
      changed_.notify_one();
      return;
    }
  }
  // No thread could be started: run inline.
  work();
}

void AsyncLeases::work_on() {
  UniqueLock lock(mutex_);
  for (;;) {
    ++idle_;
    changed_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || !waiting_.empty(); });
    --idle_;
    if (waiting_.empty()) return;
    std::function<void()> work = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    work();
    work = nullptr;
    lock.lock();
  }
}

}  // namespace strata::nbd
