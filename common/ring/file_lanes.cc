// Routes each file job to the page cache, kernel AIO or its disk's thread pool.
#include "common/ring/file_lanes.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>
#include <utility>

namespace strata::ring {
namespace {

// A read from the page cache of up to this is made at once; a longer one would hold the loop.
constexpr uint64_t kCachedReadBytesMax = 256 * kKiB;
// Disks with threads of their own; those beyond share the last one's.
constexpr size_t kLanesMax = 64;

}  // namespace

FileLanes::~FileLanes() {
  constexpr std::chrono::microseconds kLook{100};
  while (inbox_.away.load(std::memory_order_acquire) > 0) std::this_thread::sleep_for(kLook);
}

Status FileLanes::register_file(int fd) noexcept {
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

void FileLanes::unregister_file(int fd) noexcept {
  for (RegisteredFile& one : files_) {
    if (one.uses > 0 && one.fd == fd) --one.uses;
  }
}

FileKind FileLanes::known_kind(int fd) const noexcept {
  for (uint32_t i = 0; i < files_end_; ++i) {
    if (files_[i].uses > 0 && files_[i].fd == fd) return files_[i].kind;
  }
  return kind_of(fd);
}

bool FileLanes::begin(Job& job) noexcept {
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
  job.lane = lane_of(kind.device);
  const bool moves = job.call == Job::Call::kRead || job.call == Job::Call::kWrite;
  if (moves && kind.direct && lanes_[job.lane].by_kernel && aio_.add(job)) {
    job.place = Job::Place::kAtKernel;
  } else {
    add(job);
  }
  return true;
}

uint32_t FileLanes::lane_of(uint64_t device) noexcept {
  auto lane = std::find_if(lanes_.begin(), lanes_.end(),
                           [device](const Lane& one) { return one.device == device; });
  if (lane == lanes_.end()) {
    if (lanes_.size() < kLanesMax) lanes_.push_back({device, FilePool::of_device(device), {}, 0});
    lane = lanes_.end() - 1;
  }
  return static_cast<uint32_t>(lane - lanes_.begin());
}

void FileLanes::add(Job& job) noexcept {
  Lane& lane = lanes_[job.lane];
  job.place = Job::Place::kAtPool;
  job.inbox = &inbox_;
  lane.jobs.add(job);
  ++lane.job_count;
}

void FileLanes::add_refused(JobList& jobs) noexcept {
  while (Job* const job = jobs.take()) {
    // Its filesystem cannot promise not to wait.
    if (job->result == -EOPNOTSUPP) lanes_[job->lane].by_kernel = false;
    add(*job);
  }
}

void FileLanes::hand_over() noexcept {
  JobList refused;
  aio_.submit(refused);
  add_refused(refused);
  for (Lane& lane : lanes_) {
    if (lane.job_count == 0) continue;
    inbox_.away.fetch_add(lane.job_count, std::memory_order_relaxed);
    lane.pool->add(lane.jobs, std::exchange(lane.job_count, 0));
  }
}

bool FileLanes::take_back(Job& job) noexcept {
  if (!lanes_[job.lane].pool->take_back(job)) return false;
  inbox_.away.fetch_sub(1, std::memory_order_relaxed);
  return true;
}

void FileLanes::collect() noexcept {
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
    hand_over();
  }
  Job* job = inbox_.newest.exchange(nullptr, std::memory_order_acquire);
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
