// CacheQueue: saves the old contents of a write's range, then forwards the write.
#include "blockdev/device/layers/cache_queue.h"

#include <cerrno>
#include <utility>

#include "blockdev/device/layers/layer.h"
#include "common/base/zeros.h"

namespace strata::layers {
CacheQueue::CacheQueue(device::BlockQueue& next, ring::Ring& ring, VolatileCache& cache,
                       TimeSource& time)
    : next_(next),
      cache_(cache),
      time_(time),
      epoch_(cache.add_queue()),
      alarm_(time.make_alarm(
          ring, [](void* self) noexcept { static_cast<CacheQueue*>(self)->attempt_waiting(); },
          this)) {}

CacheQueue::~CacheQueue() {
  cache_.remove_queue(epoch_);
}

void CacheQueue::submit(device::IoRequest& request) noexcept {
  if (!cache_.involved() && !dead()) return next_.submit(request);
  Job& job = *std::make_unique<Job>().release();
  job.owner = this;
  job.original = &request;
  job.ticket.epoch = epoch_;
  job.ticket.fua = request.fua;
  job.ticket.write.op = request.op;
  job.ticket.write.range = {request.offset, length_of(request)};
  attempt(job);
}

void CacheQueue::attempt(Job& job) noexcept {
  switch (cache_.begin(job.ticket)) {
    case VolatileCache::Admission::kDead:
      return complete_original(job, -EIO);
    case VolatileCache::Admission::kWait:
      if (waiting_.empty()) alarm_->set(time_.now() + kPollInterval);
      return waiting_.push_back(&job);
    case VolatileCache::Admission::kGo:
      const CachedWrite& write = job.ticket.write;
      return changes(write.op) && !write.range.durable ? read_before(job) : forward(job);
  }
}

void CacheQueue::attempt_waiting() noexcept {
  if (attempting_ || waiting_.empty()) return;
  attempting_ = true;
  for (Job* job : std::exchange(waiting_, {})) attempt(*job);
  attempting_ = false;
}

void CacheQueue::read_before(Job& job) noexcept {
  CachedWrite& write = job.ticket.write;
  write.before = allocate_aligned(write.range.length);
  job.op = device::Op::kRead;
  job.offset = write.range.offset;
  job.length = write.range.length;
  job.buffer = {write.before.get(), write.range.length};
  job.complete = [](device::IoRequest& self, int32_t error) noexcept {
    auto& done = static_cast<Job&>(self);
    // An unreadable range can still be written, but the write cannot be undone.
    if (error != 0) done.ticket.write.range.durable = true;
    if (error != 0 || is_zero(done.buffer)) done.ticket.write.before.reset();
    done.owner->forward(done);
  };
  next_.submit(job);
}

void CacheQueue::forward(Job& job) noexcept {
  static_cast<device::IoRequest&>(job) = *job.original;
  job.complete = [](device::IoRequest& self, int32_t error) noexcept {
    auto& done = static_cast<Job&>(self);
    done.owner->finish(done, error);
  };
  next_.submit(job);
}

void CacheQueue::finish(Job& job, int32_t error) noexcept {
  using Outcome = VolatileCache::Outcome;
  // The client, or ublk, sends these again in another form.
  const bool refused = error == -EOPNOTSUPP || (error == -EINVAL && job.registered.exists());
  const Outcome failure = refused ? Outcome::kRefused : Outcome::kFailed;
  const bool alive = cache_.end(job.ticket, error == 0 ? Outcome::kDone : failure);
  job.original->extent_count = job.extent_count;
  job.original->error_offset = job.error_offset;
  attempt_waiting();
  complete_original(job, alive ? error : -EIO);
}

void CacheQueue::complete_original(Job& job, int32_t error) noexcept {
  device::IoRequest& original = *job.original;
  std::unique_ptr<Job>(&job).reset();
  original.complete(original, error);
}

}  // namespace strata::layers
