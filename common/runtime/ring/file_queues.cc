// Routes each file job to the page cache, kernel AIO or its disk's thread pool.
#include "common/runtime/ring/file_queues.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>
#include <utility>

namespace strata::ring {
namespace {

// Cached reads up to this size run inline; a longer one would stall the loop.
constexpr uint64_t kCachedReadBytesMax = 256 * kKiB;
// Limit on per-disk queues. Further disks share the last one.
constexpr size_t kQueuesMax = 64;

}  // namespace

FileQueues::~FileQueues() {
  constexpr std::chrono::microseconds kPollInterval{100};
  while (completions_.outstanding.load(std::memory_order_acquire) > 0)
    std::this_thread::sleep_for(kPollInterval);
}

Status FileQueues::register_file(int fd) noexcept {
  RegisteredFile* unused = nullptr;
  for (RegisteredFile& one : files_) {
    if (one.uses > 0 && one.fd == fd) {
      ++one.uses;
      return {};
    }
    if (one.uses == 0 && unused == nullptr) unused = &one;
  }
  if (unused == nullptr) {
    return Error(Code::kBusy, "the ring has as many registered files as it may");
  }
  const FileKind kind = kind_of(fd);
  if (kind.error != 0) return errno_error(-kind.error, "registering a file");
  *unused = {fd, 1, kind};
  files_end_ = std::max(files_end_, static_cast<uint32_t>(unused - files_.data()) + 1);
  return {};
}

void FileQueues::unregister_file(int fd) noexcept {
  for (RegisteredFile& one : files_) {
    if (one.uses > 0 && one.fd == fd) --one.uses;
  }
}

FileKind FileQueues::known_kind(int fd) const noexcept {
  for (uint32_t i = 0; i < files_end_; ++i) {
    if (files_[i].uses > 0 && files_[i].fd == fd) return files_[i].kind;
  }
  return kind_of(fd);
}

bool FileQueues::begin(Job& job) noexcept {
  const FileKind kind = known_kind(job.fd);
  if (kind.error != 0) {
    job.end(kind.error, ended_);
    return true;
  }
  if (job.call == Job::Call::kRead || job.call == Job::Call::kWrite) {
    job.socket = kind.socket;
    if (!kind.positioned) return false;
  }
  if (job.call == Job::Call::kRead && !kind.direct && job.bytes() <= kCachedReadBytesMax) {
    const int32_t got = read_cached(job);
    if (got != -EAGAIN) {
      job.end(got, ended_);
      return true;
    }
  }
  job.queue = queue_of(kind.device);
  const bool moves = job.call == Job::Call::kRead || job.call == Job::Call::kWrite;
  if (moves && kind.direct && queues_[job.queue].by_kernel && aio_.add(job)) {
    job.stage = Job::Stage::kAtKernel;
  } else {
    add(job);
  }
  return true;
}

uint32_t FileQueues::queue_of(uint64_t device) noexcept {
  auto queue = std::find_if(queues_.begin(), queues_.end(),
                            [device](const Queue& one) { return one.device == device; });
  if (queue == queues_.end()) {
    if (queues_.size() < kQueuesMax)
      queues_.push_back({device, FilePool::of_device(device), {}, 0});
    queue = queues_.end() - 1;
  }
  return static_cast<uint32_t>(queue - queues_.begin());
}

void FileQueues::add(Job& job) noexcept {
  Queue& queue = queues_[job.queue];
  job.stage = Job::Stage::kAtPool;
  job.completions = &completions_;
  queue.jobs.add(job);
  ++queue.job_count;
}

void FileQueues::add_refused(JobList& jobs) noexcept {
  while (Job* const job = jobs.take()) {
    // The filesystem does not support RWF_NOWAIT.
    if (job->result == -EOPNOTSUPP) queues_[job->queue].by_kernel = false;
    add(*job);
  }
}

void FileQueues::dispatch() noexcept {
  JobList refused;
  aio_.submit(refused);
  add_refused(refused);
  for (Queue& queue : queues_) {
    if (queue.job_count == 0) continue;
    completions_.outstanding.fetch_add(queue.job_count, std::memory_order_relaxed);
    queue.pool->add(queue.jobs, std::exchange(queue.job_count, 0));
  }
}

bool FileQueues::withdraw(Job& job) noexcept {
  if (!queues_[job.queue].pool->withdraw(job)) return false;
  completions_.outstanding.fetch_sub(1, std::memory_order_relaxed);
  return true;
}

void FileQueues::collect() noexcept {
  JobList done;
  JobList refused;
  aio_.collect(done);
  while (Job* const job = done.take()) {
    if (job->result == -EAGAIN || job->result == -EOPNOTSUPP) {
      refused.add(*job);
    } else {
      job->end(job->result, ended_);
    }
  }
  if (!refused.empty()) {
    add_refused(refused);
    dispatch();
  }
  Job* job = completions_.newest.exchange(nullptr, std::memory_order_acquire);
  Job* oldest = nullptr;
  while (job != nullptr) {
    Job* const older = std::exchange(job->next, oldest);
    oldest = std::exchange(job, older);
  }
  while (oldest != nullptr) {
    Job* const following = oldest->next;
    oldest->end(oldest->result, ended_);
    oldest = following;
  }
}

}  // namespace strata::ring
