// The threads of run_chunk_workers, and the claim renewal while they run.
#include "blockdev/volume/snapshot/chunk_workers.h"

#include <condition_variable>
#include <optional>
#include <thread>
#include <vector>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/base/mutex.h"
#include "common/base/thread.h"

namespace strata::snapshot {
namespace {

class ChunkWorkers {
 public:
  ChunkWorkers(size_t count, const std::function<Result<ChunkWork>()>& make_work)
      : count_(count), make_work_(make_work) {}

  [[nodiscard]] Status run(const std::function<Status()>& renew, size_t threads_max) {
    std::vector<std::thread> threads;
    UniqueLock lock(mutex_);
    for (size_t i = 0; i < std::min(threads_max, count_); ++i) {
      auto thread = start_thread("copying chunks", [this] { work(); });
      if (thread.ok()) {
        threads.push_back(std::move(thread).value());
      } else if (threads.empty()) {
        return std::move(thread).error();
      }
    }
    running_ = threads.size();
    const auto all_ended = [this]() REQUIRES(mutex_) { return running_ == 0; };
    while (!ended_.wait_for(lock, repository::kClaimRenewal, all_ended)) {
      lock.unlock();
      const Status renewed = renew();
      lock.lock();
      if (!renewed.ok() && !error_) error_ = renewed.error();
    }
    lock.unlock();
    for (std::thread& thread : threads) thread.join();
    lock.lock();
    return error_ ? Status(*error_) : Status();
  }

 private:
  void work() {
    const Status done = work_on();
    const MutexLock lock(mutex_);
    if (!done.ok() && !error_) error_ = done.error();
    --running_;
    ended_.notify_one();
  }
  [[nodiscard]] Status work_on() {
    TRY_ASSIGN(const ChunkWork work, make_work_());
    TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
    while (const auto item = next()) TRY(work(*item, buffer.bytes()));
    return {};
  }
  [[nodiscard]] std::optional<size_t> next() {
    const MutexLock lock(mutex_);
    if (error_ || next_ == count_) return std::nullopt;
    return next_++;
  }

  const size_t count_;
  const std::function<Result<ChunkWork>()>& make_work_;
  Mutex mutex_;
  std::condition_variable ended_;
  size_t next_ GUARDED_BY(mutex_) = 0;
  size_t running_ GUARDED_BY(mutex_) = 0;
  std::optional<Error> error_ GUARDED_BY(mutex_);
};

}  // namespace

Status run_chunk_workers(size_t count, const std::function<Result<ChunkWork>()>& make_work,
                         const std::function<Status()>& renew, size_t threads) {
  return ChunkWorkers(count, make_work).run(renew, threads);
}

}  // namespace strata::snapshot
