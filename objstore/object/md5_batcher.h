// Md5Batcher: multi-buffer MD5, which hashes concurrently uploaded bodies together on one thread.
//
// An entity tag is an MD5, which costs more than all else that is done to a large body. One MD5
// keeps a core busy without using all of it, so several on one thread take little longer than one.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/digest/md5.h"
#include "common/base/mutex.h"
#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::object {

// Thread rule: any thread. It outlives its streams, and all submitted pieces must have been hashed
// before it is destroyed.
class Md5Batcher {
 public:
  // Pieces of at least this size are worth handing to a worker thread.
  static constexpr size_t kOffloadBytesMin = 32 * kKiB;

  // The input of one MD5, from new_stream(). Fed piece by piece, by one thread at a time.
  class Stream final : public store::BlobObserver, public std::enable_shared_from_this<Stream> {
   public:
    explicit Stream(Md5Batcher& batcher) : batcher_(batcher) {}
    void observe(Bytes bytes, std::function<void()> seen) override;
    // Replaces observe() for a whole body below kOffloadBytesMin. Hashes it on this thread, batched
    // with the others of this event loop iteration. The bytes outlive the task.
    [[nodiscard]] async::Task<void> hash_inline(Bytes bytes);
    // The raw digest. Call once, after all submitted pieces have been hashed.
    [[nodiscard]] std::string finish() { return md5_.finish(); }

   private:
    friend Md5Batcher;
    struct Piece {
      Bytes bytes;
      std::function<void()> seen;
    };
    Md5Batcher& batcher_;
    digest::Md5 md5_;
    std::list<Piece> pieces_ GUARDED_BY(batcher_.mutex_);  // not empty: a thread has the MD5
  };

  Md5Batcher();
  ~Md5Batcher();
  Md5Batcher(const Md5Batcher&) = delete;
  Md5Batcher& operator=(const Md5Batcher&) = delete;

  [[nodiscard]] std::shared_ptr<Stream> new_stream() { return std::make_shared<Stream>(*this); }

 private:
  // One thread's batch: the front piece of a stream in each SIMD lane.
  struct Lanes;
  // False if no thread can be started.
  [[nodiscard]] bool take(Stream& stream) REQUIRES(mutex_);
  void run();
  void fill(Lanes& lanes) REQUIRES(mutex_);
  // Thread safety analysis cannot see that the stream belongs to this batcher.
  [[nodiscard]] std::list<Stream::Piece>& pieces_of(Stream& stream)
      REQUIRES(mutex_) NO_THREAD_SAFETY_ANALYSIS {
    return stream.pieces_;
  }

  const size_t threads_max_;
  Mutex mutex_;
  std::condition_variable wanted_;
  std::deque<std::shared_ptr<Stream>> waiting_ GUARDED_BY(mutex_);
  size_t idle_ GUARDED_BY(mutex_) = 0;  // threads that wait for a stream
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_ GUARDED_BY(mutex_);  // started when they are first needed
};

}  // namespace strata::object
