// The standard mutexes and their locks, with the thread-safety annotations that GCC's library
// lacks.
#pragma once

#include <chrono>
#include <mutex>
#include <shared_mutex>

#include "common/base/thread_annotations.h"

namespace strata {

class CAPABILITY("mutex") Mutex {
 public:
  void lock() ACQUIRE() { mutex_.lock(); }
  [[nodiscard]] bool try_lock() TRY_ACQUIRE(true) { return mutex_.try_lock(); }
  void unlock() RELEASE() { mutex_.unlock(); }

 private:
  friend class UniqueLock;
  std::mutex mutex_;
};

class CAPABILITY("mutex") SharedMutex {
 public:
  void lock() ACQUIRE() { mutex_.lock(); }
  void unlock() RELEASE() { mutex_.unlock(); }
  void lock_shared() ACQUIRE_SHARED() { mutex_.lock_shared(); }
  void unlock_shared() RELEASE_SHARED() { mutex_.unlock_shared(); }

 private:
  std::shared_mutex mutex_;
};

class CAPABILITY("mutex") TimedMutex {
 public:
  void lock() ACQUIRE() { mutex_.lock(); }
  // Uses the system clock, because GCC 12's ThreadSanitizer misses waits on the steady clock.
  [[nodiscard]] bool try_lock_for(std::chrono::milliseconds limit) TRY_ACQUIRE(true) {
    return mutex_.try_lock_until(std::chrono::system_clock::now() + limit);
  }
  void unlock() RELEASE() { mutex_.unlock(); }

 private:
  std::timed_mutex mutex_;
};

// A scoped lock for any of the three mutex types.
template <typename Lockable>
class SCOPED_CAPABILITY MutexLock {
 public:
  explicit MutexLock(Lockable& mutex) ACQUIRE(mutex) : mutex_(mutex) { mutex.lock(); }
  // After a try_lock that succeeded.
  MutexLock(Lockable& mutex, std::adopt_lock_t) REQUIRES(mutex) : mutex_(mutex) {}
  ~MutexLock() RELEASE() { mutex_.unlock(); }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

 private:
  Lockable& mutex_;
};

class SCOPED_CAPABILITY ReaderLock {
 public:
  explicit ReaderLock(SharedMutex& mutex) ACQUIRE_SHARED(mutex) : mutex_(mutex) {
    mutex.lock_shared();
  }
  ~ReaderLock() RELEASE() { mutex_.unlock_shared(); }
  ReaderLock(const ReaderLock&) = delete;
  ReaderLock& operator=(const ReaderLock&) = delete;

 private:
  SharedMutex& mutex_;
};

// A lock that can be given back and taken again, and that std::condition_variable waits with. The
// predicate of a wait says what it holds: [this]() REQUIRES(mutex_) { return stopping_; }
class SCOPED_CAPABILITY UniqueLock : public std::unique_lock<std::mutex> {
 public:
  explicit UniqueLock(Mutex& mutex) ACQUIRE(mutex) : unique_lock(mutex.mutex_) {}
  UniqueLock(Mutex& mutex, std::defer_lock_t defer) EXCLUDES(mutex)
      : unique_lock(mutex.mutex_, defer) {}
  ~UniqueLock() RELEASE() = default;
  UniqueLock(const UniqueLock&) = delete;
  UniqueLock& operator=(const UniqueLock&) = delete;

  void lock() ACQUIRE() { unique_lock::lock(); }
  void unlock() RELEASE() { unique_lock::unlock(); }
};

// Unlocks a mutex that the caller holds, and locks it again at the end of the scope.
class SCOPED_CAPABILITY MutexUnlock {
 public:
  explicit MutexUnlock(Mutex& mutex) RELEASE(mutex) : mutex_(mutex) { mutex.unlock(); }
  ~MutexUnlock() RELEASE() { mutex_.lock(); }
  MutexUnlock(const MutexUnlock&) = delete;
  MutexUnlock& operator=(const MutexUnlock&) = delete;

 private:
  Mutex& mutex_;
};

}  // namespace strata
