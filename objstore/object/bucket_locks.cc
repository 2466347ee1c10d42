// The FIFO wait queue of AsyncSharedMutex.
#include "objstore/object/bucket_locks.h"

#include <utility>

#include "common/base/check.h"

namespace strata::object {

AsyncSharedMutex::Guard& AsyncSharedMutex::Guard::operator=(Guard&& other) noexcept {
  if (this != &other) {
    release();
    owner_ = std::exchange(other.owner_, nullptr);
    exclusive_ = other.exclusive_;
  }
  return *this;
}

void AsyncSharedMutex::Guard::release() noexcept {
  if (AsyncSharedMutex* owner = std::exchange(owner_, nullptr)) owner->unlock(exclusive_);
}

bool AsyncSharedMutex::Awaiter::await_suspend(std::coroutine_handle<> waiter) {
  const MutexLock lock(owner_.mutex_);
  const bool nobody_waits = owner_.first_ == nullptr;
  if (nobody_waits && !owner_.held_exclusively_ && (!exclusive_ || owner_.shared_holders_ == 0)) {
    if (exclusive_) {
      owner_.held_exclusively_ = true;
    } else {
      ++owner_.shared_holders_;
    }
    return false;
  }
  loop_ = &async::EventLoop::current();
  waiter_ = waiter;
  (nobody_waits ? owner_.first_ : owner_.last_->next_) = this;
  owner_.last_ = this;
  return true;
}

void AsyncSharedMutex::unlock(bool exclusive) noexcept {
  const MutexLock lock(mutex_);
  if (exclusive) {
    CHECK(held_exclusively_);
    held_exclusively_ = false;
  } else {
    CHECK(shared_holders_ > 0);
    --shared_holders_;
  }
  admit();
}

void AsyncSharedMutex::admit() noexcept {
  while (first_ != nullptr && !held_exclusively_ && (!first_->exclusive_ || shared_holders_ == 0)) {
    Awaiter* const next = first_;
    first_ = next->next_;
    if (first_ == nullptr) last_ = nullptr;
    if (next->exclusive_) {
      held_exclusively_ = true;
    } else {
      ++shared_holders_;
    }
    next->loop_->post(next->waiter_);  // its frame may be gone from here on
  }
}

}  // namespace strata::object
