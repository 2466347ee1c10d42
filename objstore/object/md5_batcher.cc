// The worker threads and the inline batching of Md5Batcher.
#include "objstore/object/md5_batcher.h"

#include <pthread.h>

#include <algorithm>
#include <utility>

#include "common/base/digest/md5_lanes.h"
#include "common/base/thread.h"
#include "common/runtime/async/lockstep.h"

namespace strata::object {
namespace {

// Bytes hashed per stream before others may join the batch.
constexpr size_t kAtOnceBytes = 16 * kKiB;

// The pending input of the tasks that wait in hash_inline().
thread_local std::vector<digest::Md5::Rest> inline_batch;

void hash_inline_batch() {
  std::vector<digest::Md5::Rest>& rests = inline_batch;
  while (!rests.empty()) {
    const auto some =
        rests.end() - static_cast<ptrdiff_t>(std::min(rests.size(), digest::kMd5Lanes));
    digest::Md5::update_together({some, rests.end()}, kAtOnceBytes);
    const auto is_done = [](const digest::Md5::Rest& rest) { return rest.bytes.empty(); };
    rests.erase(std::remove_if(some, rests.end(), is_done), rests.end());
  }
}

}  // namespace

struct Md5Batcher::Lanes {
  std::vector<std::shared_ptr<Stream>> streams;
  std::vector<digest::Md5::Rest> rests;  // of their front pieces
};

Md5Batcher::Md5Batcher() : threads_max_(std::max(std::thread::hardware_concurrency() / 2, 1u)) {}

Md5Batcher::~Md5Batcher() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  wanted_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void Md5Batcher::Stream::observe(Bytes bytes, std::function<void()> seen) {
  if (!bytes.empty()) {
    const MutexLock lock(batcher_.mutex_);
    const bool at_work = !pieces_.empty();
    if (at_work || (bytes.size() >= kOffloadBytesMin && batcher_.take(*this))) {
      pieces_.push_back({bytes, std::move(seen)});
      return;
    }
  }
  md5_.update(bytes);
  seen();
}

async::Task<void> Md5Batcher::Stream::hash_inline(Bytes bytes) {
  inline_batch.push_back({&md5_, bytes});
  co_await async::lockstep();
  hash_inline_batch();  // the first task to resume hashes for all
}

bool Md5Batcher::take(Stream& stream) {
  // Fill one thread's SIMD lanes before starting another thread.
  const bool crowded = threads_.empty() || waiting_.size() >= digest::kMd5Lanes;
  if (idle_ == 0 && crowded && threads_.size() < threads_max_) {
    if (auto thread = start_thread("MD5", [this] { run(); }); thread.ok()) {
      threads_.push_back(std::move(thread).value());
    }
  }
  if (threads_.empty()) return false;
  waiting_.push_back(stream.shared_from_this());
  wanted_.notify_one();
  return true;
}

void Md5Batcher::fill(Lanes& lanes) {
  while (lanes.streams.size() < digest::kMd5Lanes && !waiting_.empty()) {
    Stream& stream = *lanes.streams.emplace_back(std::move(waiting_.front()));
    waiting_.pop_front();
    lanes.rests.push_back({&stream.md5_, pieces_of(stream).front().bytes});
  }
}

void Md5Batcher::run() {
  pthread_setname_np(pthread_self(), "md5");
  Lanes lanes;
  std::vector<std::function<void()>> seen;
  std::vector<std::shared_ptr<Stream>> ended;
  UniqueLock lock(mutex_);
  while (true) {
    if (lanes.streams.empty()) {
      ++idle_;
      wanted_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || !waiting_.empty(); });
      --idle_;
      if (waiting_.empty()) return;
    }
    fill(lanes);
    lock.unlock();
    digest::Md5::update_together(lanes.rests, kAtOnceBytes);
    lock.lock();
    for (size_t i = lanes.streams.size(); i-- > 0;) {
      if (!lanes.rests[i].bytes.empty()) continue;
      std::list<Stream::Piece>& pieces = pieces_of(*lanes.streams[i]);
      seen.push_back(std::move(pieces.front().seen));
      pieces.pop_front();
      if (!pieces.empty()) {
        lanes.rests[i].bytes = pieces.front().bytes;
        continue;
      }
      ended.push_back(std::move(lanes.streams[i]));
      lanes.streams.erase(lanes.streams.begin() + static_cast<ptrdiff_t>(i));
      lanes.rests.erase(lanes.rests.begin() + static_cast<ptrdiff_t>(i));
    }
    if (seen.empty()) continue;
    lock.unlock();
    for (const std::function<void()>& notify : seen) notify();
    seen.clear();
    ended.clear();  // here, since this may drop the last reference to a stream
    lock.lock();
  }
}

}  // namespace strata::object
