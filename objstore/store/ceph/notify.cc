// Wraps rados_aio_notify with a client-side timeout.
#include "objstore/store/ceph/notify.h"

#include <atomic>
#include <cerrno>

#include "common/runtime/async/completion.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/store/ceph/rados_ops.h"

namespace strata::ceph_store {
namespace {

constexpr int kGaveUp = 1;  // not a librados return code

// The state of one notify. It outlives a task that times out, because librados still writes to it.
struct Notice {
  std::shared_ptr<ceph::PoolConnection> connection;
  std::string object;
  std::string message;
  char* raw = nullptr;
  size_t bytes = 0;
  std::atomic<bool> settled{false};
  async::Completion<int> done;

  void settle(int rc) {
    if (!settled.exchange(true)) done.set(rc);
  }
};

void noticed(rados_completion_t completion, void* argument) {
  const std::unique_ptr<std::shared_ptr<Notice>> held(
      static_cast<std::shared_ptr<Notice>*>(argument));
  Notice& notice = **held;
  const int rc = notice.connection->api.aio_get_return_value(completion);
  notice.connection->api.aio_release(completion);
  if (!notice.settled.exchange(true)) {
    notice.done.set(rc);
    return;
  }
  notice.connection->api.buffer_free(notice.raw);
  // A librados thread must not close the connection, so leak the last reference.
  if (notice.connection.use_count() == 1) new auto(notice.connection);
}

class GivesUp final : public async::Timer {
 public:
  GivesUp(std::shared_ptr<Notice> notice, Duration after) : notice_(std::move(notice)) {
    async::EventLoop::current().set_timer(*this, Deadline::after(after));
  }
  ~GivesUp() { async::EventLoop::current().clear_timer(*this); }
  GivesUp(const GivesUp&) = delete;
  GivesUp& operator=(const GivesUp&) = delete;
  void expired() noexcept override { notice_->settle(kGaveUp); }

 private:
  std::shared_ptr<Notice> notice_;
};

}  // namespace

async::Task<Result<Replies>> notify(std::shared_ptr<ceph::PoolConnection> connection,
                                    std::string object, std::string message,
                                    NotifyTimeouts timeouts) {
  const auto notice = std::make_shared<Notice>();
  notice->connection = std::move(connection);
  notice->object = std::move(object);
  notice->message = std::move(message);
  const ceph::RadosFunctions& api = notice->connection->api;
  auto held = std::make_unique<std::shared_ptr<Notice>>(notice);
  rados_completion_t completion = nullptr;
  int rc = api.aio_create_completion2(held.get(), &noticed, &completion);
  if (rc < 0) co_return cluster_error(rc, "calling the gateways");
  rc = api.aio_notify(notice->connection->handle, notice->object.c_str(), completion,
                      notice->message.data(), static_cast<int>(notice->message.size()),
                      timeouts.watchers.count(), &notice->raw, &notice->bytes);
  if (rc < 0) {
    api.aio_release(completion);
    co_return cluster_error(rc, "calling the gateways");
  }
  [[maybe_unused]] const auto* const given = held.release();  // to the library
  {
    const GivesUp timer(notice, timeouts.cluster);
    auto& done = notice->done;
    rc = co_await done;
  }
  if (rc == kGaveUp) {
    co_return Error(Code::kBusy, "the Ceph cluster does not answer: see `ceph status`");
  }
  // Some watchers were silent: they are in the list.
  if (rc < 0 && rc != -ETIMEDOUT) co_return cluster_error(rc, "calling the gateways");
  Result<Replies> replies = notice->raw == nullptr ? Result<Replies>(Replies())
                                                   : parse_replies({notice->raw, notice->bytes});
  api.buffer_free(notice->raw);
  co_return std::move(replies);
}

}  // namespace strata::ceph_store
