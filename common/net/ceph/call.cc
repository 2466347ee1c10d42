// Starts an asynchronous RADOS operation and resumes its task on completion.
#include "common/net/ceph/call.h"

#include <cerrno>

namespace strata::ceph {
namespace {

constexpr int kFenced = -108;  // ESHUTDOWN

}  // namespace

bool Call::await_suspend(std::coroutine_handle<> waiter) {
  waiter_ = waiter;
  loop_ = &async::EventLoop::current();
  rados_completion_t completion = nullptr;
  result_ = api_.aio_create_completion2(this, &Call::done, &completion);
  if (result_ < 0) return false;
  const int begun = begin(completion);
  // Once started, the operation may complete and destroy this object: do not touch its members.
  if (begun >= 0) {
    return true;
  }
  api_.aio_release(completion);
  result_ = begun;
  return false;
}

void Call::done(rados_completion_t completion, void* call) {
  auto& self = *static_cast<Call*>(call);
  self.result_ = self.api_.aio_get_return_value(completion);
  self.api_.aio_release(completion);
  if (self.result_ == kFenced) self.connection_->fenced = true;
  self.connection_->responsive = self.result_ != -ETIMEDOUT;
  self.loop_->post(self.waiter_);
}

}  // namespace strata::ceph
