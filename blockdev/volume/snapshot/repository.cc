// FetchPool: the threads that fetch chunks from a repository.
#include "blockdev/volume/snapshot/repository.h"

#include <optional>
#include <utility>

#include "common/base/thread.h"

namespace strata::snapshot {

FetchPool::~FetchPool() {
  std::deque<Job> left;
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
    left.swap(jobs_);
  }
  wake_.notify_all();
  for (Job& job : left) job.done(Error(Code::kClosed, "the server stops"));
  for (std::thread& thread : threads_) thread.join();
}

void FetchPool::fetch(const repository::ChunkId& id, Done done) {
  {
    UniqueLock lock(mutex_);
    if (threads_.size() < kFetchThreads && threads_.size() <= jobs_.size()) {
      auto thread = start_thread("fetching chunks", [this] { work(); });
      if (thread.ok()) {
        threads_.push_back(std::move(thread).value());
      } else if (threads_.empty()) {
        lock.unlock();
        return done(thread.error());
      }
    }
    jobs_.push_back({id, std::move(done)});
  }
  wake_.notify_one();
}

Result<ChunkBuffer> FetchPool::fetch_now(const repository::ChunkId& id) {
  TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
  TRY(store_.get_chunk(id, buffer.bytes()));
  return buffer;
}

void FetchPool::work() {
  for (;;) {
    Job job;
    {
      UniqueLock lock(mutex_);
      wake_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || !jobs_.empty(); });
      if (jobs_.empty()) return;
      job = std::move(jobs_.front());
      jobs_.pop_front();
    }
    job.done(fetch_now(job.id));
  }
}

}  // namespace strata::snapshot
