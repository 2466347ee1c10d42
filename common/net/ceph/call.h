// One operation on a RADOS object, awaited on an event loop.
//
// Thread rule: used by one task on its loop; librados completes the operation on its own thread.
#pragma once

#include <coroutine>
#include <memory>
#include <string>

#include "common/net/ceph/cluster.h"
#include "common/runtime/async/event_loop.h"

namespace strata::ceph {

// Selects the object's pool, and whether a write proceeds when that pool is full.
enum class ObjectKind : uint8_t {
  kRecord,         // in the connection's pool; written there even if that is full
  kData,           // in the same pool, which refuses it when it is full
  kDataInDataPool  // in the data pool, which the connection has opened; refused likewise
};

// co_await it once: 0 or more, or -errno. The object's name, the operation and all buffers that it
// names outlive the wait.
class Call {
 public:
  Call(std::shared_ptr<PoolConnection> connection, const std::string& object,
       ObjectKind kind) noexcept
      : connection_(std::move(connection)), api_(connection_->api), object_(object), kind_(kind) {}
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;
  virtual ~Call() = default;

  [[nodiscard]] bool await_ready() const noexcept { return false; }
  [[nodiscard]] bool await_suspend(std::coroutine_handle<> waiter);
  [[nodiscard]] int await_resume() const noexcept { return result_; }

 protected:
  [[nodiscard]] virtual int begin(rados_completion_t completion) = 0;
  [[nodiscard]] rados_ioctx_t handle() const noexcept {
    return kind_ == ObjectKind::kDataInDataPool ? connection_->data_handle.load()
                                                : connection_->handle;
  }
  const std::shared_ptr<PoolConnection> connection_;
  const RadosFunctions& api_;
  const std::string& object_;
  const ObjectKind kind_;

 private:
  static void done(rados_completion_t completion, void* call);
  async::EventLoop* loop_ = nullptr;
  std::coroutine_handle<> waiter_;
  int result_ = 0;
};

class WriteCall final : public Call {
 public:
  WriteCall(std::shared_ptr<PoolConnection> connection, const std::string& object,
            rados_write_op_t op, ObjectKind kind) noexcept
      : Call(std::move(connection), object, kind), op_(op) {}

 private:
  [[nodiscard]] int begin(rados_completion_t completion) override {
    return api_.aio_write_op_operate(
        op_, handle(), completion, object_.c_str(), nullptr,
        kind_ == ObjectKind::kRecord ? kEvenIfFull : LIBRADOS_OPERATION_FULL_TRY);
  }
  rados_write_op_t op_;
};

class ReadCall final : public Call {
 public:
  ReadCall(std::shared_ptr<PoolConnection> connection, const std::string& object,
           rados_read_op_t op, ObjectKind kind) noexcept
      : Call(std::move(connection), object, kind), op_(op) {}

 private:
  [[nodiscard]] int begin(rados_completion_t completion) override {
    return api_.aio_read_op_operate(op_, handle(), completion, object_.c_str(), 0);
  }
  rados_read_op_t op_;
};

}  // namespace strata::ceph
