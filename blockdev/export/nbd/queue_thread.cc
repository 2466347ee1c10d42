// QueueThread: the event loop, accepting, timeouts and retries of connections that lack buffers.
#include "blockdev/export/nbd/queue_thread.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/descriptor_shortage.h"
#include "common/base/descriptors.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::nbd {
namespace {

constexpr uint32_t kRingEntries = 512;
// When the process has no descriptor left, accepting again at once would only burn the processor.
constexpr Duration kAcceptPause = std::chrono::milliseconds(100);
// How often a connection without buffers retries.
constexpr Duration kBufferPollInterval = std::chrono::milliseconds(20);
// How often a thread with connections looks whether others need the memory of its idle buffers.
constexpr Duration kTrimInterval = std::chrono::seconds(1);

}  // namespace

Result<std::unique_ptr<QueueThread>> QueueThread::create(ServerShared& shared,
                                                         std::vector<Listener> listeners,
                                                         Dispatch dispatch) {
  TRY_ASSIGN(auto ring, ring::Ring::create({.entries = kRingEntries}));
  return std::unique_ptr<QueueThread>(
      new QueueThread(shared, std::move(ring), std::move(listeners), std::move(dispatch)));
}

QueueThread::QueueThread(ServerShared& shared, std::unique_ptr<ring::Ring> ring,
                         std::vector<Listener> listeners, Dispatch dispatch)
    : shared_(shared),
      ring_(std::move(ring)),
      dispatch_(std::move(dispatch)),
      buffers_(shared.options, *ring_, shared.memory_turns) {
  for (Listener& listener : listeners) {
    auto accept = std::make_unique<Accept>();
    accept->thread = this;
    accept->listener = std::move(listener);
    accept->complete = [](ring::Operation& op, int32_t result) noexcept {
      auto& self = static_cast<Accept&>(op);
      self.thread->accepted(self, result);
    };
    accepts_.push_back(std::move(accept));
  }
}

QueueThread::~QueueThread() {
  CHECK(!thread_.joinable(), "a queue thread was destroyed while it runs");
}

Status QueueThread::start() {
  TRY_ASSIGN(thread_, start_thread("NBD", [this] { run(); }));
  return {};
}

void QueueThread::join() {
  if (thread_.joinable()) thread_.join();
}

void QueueThread::adopt(Listener arrival) {
  {
    const MutexLock lock(mutex_);
    arrivals_.push_back(std::move(arrival));
  }
  inbox_pending_.store(true, std::memory_order_release);
  ring_->wake();
}

void QueueThread::disconnect(const std::string& export_name) {
  {
    const MutexLock lock(mutex_);
    ended_.push_back(export_name);
  }
  inbox_pending_.store(true, std::memory_order_release);
  ring_->wake();
}

void QueueThread::request_stop(Deadline deadline) {
  {
    const MutexLock lock(mutex_);
    stop_ = deadline;
  }
  inbox_pending_.store(true, std::memory_order_release);
  ring_->wake();
}

bool QueueThread::stopped() const noexcept {
  return stopping_ && connections_.empty() &&
         std::none_of(accepts_.begin(), accepts_.end(),
                      [](const auto& accept) { return accept->started; });
}

void QueueThread::run() {
  own_thread_.check();
  arm_accepts();
  while (!stopped()) {
    // Memory released or wanted elsewhere in the process does not wake this thread, so poll.
    SteadyTime retry_at = connections_.empty() ? SteadyTime::max() : next_trim_;
    if (buffers_.has_queued()) retry_at = now_ + kBufferPollInterval;
    const SteadyTime until = busy_poll_.polls(now_) ? now_ : std::min(next_due_, retry_at);
    const Status turn = ring_->run_once(Deadline::at(until));
    CHECK(turn.ok(), turn.ok() ? std::string() : turn.error().message);
    now_ = std::chrono::steady_clock::now();
    if (inbox_pending_.exchange(false, std::memory_order_acquire)) take_inbox();
    if (now_ >= next_trim_) trim_if_wanted();
    pump();
    retry_starved();
    if (now_ >= next_due_) close_due(now_);
  }
}

void QueueThread::pump() {
  // Submit disk requests first. Every send wakes a client, which may take this thread's core, and
  // the kernel holds back a submission's writes until it has made all its sends.
  if (pumps_.start_requests()) ring_->submit();
  while (Connection* connection = pumps_.pop()) {
    connection->pump();
    if (connection->finished() && !connection->in_pump_list_) destroy(*connection);
  }
}

// Retries connections that wait for buffers, since others may have released some.
void QueueThread::retry_starved() {
  if (buffers_.was_short()) {
    for (const auto& connection : connections_) pumps_.add(*connection);
    pump();
  }
  report_memory_wait(buffers_.has_queued());
}

// Reports the wait to the memory account, so that stalled holders of memory learn of it.
void QueueThread::report_memory_wait(bool wants) noexcept {
  MemoryAccount* const memory = shared_.options.memory;
  if (memory == nullptr || std::exchange(wants_, wants) == wants) return;
  if (wants) {
    memory->begin_external_wait();
  } else {
    memory->end_external_wait();
  }
}

void QueueThread::trim_if_wanted() noexcept {
  next_trim_ = now_ + kTrimInterval;
  const MemoryAccount* const memory = shared_.options.memory;
  if (memory != nullptr && memory->is_short() && memory->is_tight()) buffers_.trim();
}

void QueueThread::take_inbox() {
  std::vector<Listener> arrivals;
  std::vector<std::string> ended;
  std::optional<Deadline> stop;
  {
    const MutexLock lock(mutex_);
    arrivals.swap(arrivals_);
    ended.swap(ended_);
    stop = stop_;
  }
  for (Listener& arrival : arrivals) {
    const ConnectionContext context{*ring_,
                                    buffers_,
                                    pumps_,
                                    shared_.exports,
                                    shared_.instruments,
                                    shared_.options,
                                    next_due_,
                                    now_,
                                    shared_.uses,
                                    shared_.async_leases,
                                    shared_.greeting_delay,
                                    busy_poll_};
    auto connection =
        std::make_unique<Connection>(context, std::move(arrival), shared_.next_id.fetch_add(1));
    connection->index_ = connections_.size();
    pumps_.add(*connection);
    connections_.push_back(std::move(connection));
  }
  const auto is_ended = [&ended](std::string_view name) {
    return std::ranges::any_of(ended,
                               [name](const auto& one) { return one.empty() || one == name; });
  };
  for (const auto& connection : connections_) {
    if (connection->use_ &&
        (is_ended(connection->use_->name()) || is_ended(connection->requested_name_))) {
      connection->close("the export was taken from it");
    }
  }
  if (!stop) return;
  stopping_ = true;
  for (const auto& accept : accepts_) {
    if (accept->started) ring_->cancel(*accept);
  }
  for (const auto& connection : connections_) connection->stop(stop->when());
}

void QueueThread::close_due(SteadyTime now) {
  next_due_ = SteadyTime::max();
  if (now >= retry_accept_) {
    retry_accept_ = SteadyTime::max();
    arm_accepts();
  }
  next_due_ = std::min(next_due_, retry_accept_);
  const MemoryAccount* const memory = shared_.options.memory;
  const bool starving = buffers_.has_queued() || (memory != nullptr && memory->is_short());
  for (const auto& connection : connections_) {
    if (connection->due() <= now && connection->is_over(starving)) {
      connection->close("it took too long");
    } else {
      next_due_ = std::min(next_due_, connection->due());
    }
  }
  pump();
}

void QueueThread::destroy(Connection& connection) {
  busy_poll_.requests_ended(connection.slots_taken_);
  const size_t index = connection.index_;
  std::swap(connections_[index], connections_.back());
  connections_[index]->index_ = index;
  connections_.pop_back();
  shared_.connections.fetch_sub(1, std::memory_order_relaxed);
  if (connections_.empty()) buffers_.release();
}

void QueueThread::arm_accepts() {
  if (stopping_) return;
  for (const auto& accept : accepts_) {
    if (accept->started || !try_admit(*accept)) continue;
    accept->started = true;
    ring_->accept(*accept, accept->listener.socket.get());
  }
}

void QueueThread::pause_accepts() {
  report_descriptor_shortage();
  retry_accept_ = std::chrono::steady_clock::now() + kAcceptPause;
  next_due_ = std::min(next_due_, retry_accept_);
}

// False while connections have used up their share of file descriptors: the new client waits.
bool QueueThread::try_admit(Accept& accept) {
  if (!accept.arrived.valid()) return true;
  if (!may_use(accept.arrived.get(), DescriptorUse::kConnection)) {
    accept.arrived = dup_to_lowest(std::move(accept.arrived));
  }
  if (!may_use(accept.arrived.get(), DescriptorUse::kConnection)) {
    pause_accepts();
    return false;
  }
  dispatch_({std::move(accept.arrived), accept.listener.tls});
  return true;
}

void QueueThread::accepted(Accept& accept, int32_t result) {
  own_thread_.check();
  accept.started = false;
  if (result >= 0) {
    accept.failing = false;
    accept.arrived = UniqueFd(result);
    if (!may_use(result, DescriptorUse::kConnection)) {
      log::warning("nbd.few_descriptors",
                   {{"limit", descriptors_max()},
                    {"note", "new connections wait for others to end; raise ulimit -n for more"}});
    }
  } else if (result == -EMFILE || result == -ENFILE || result == -ENOMEM || result == -ENOBUFS) {
    if (!std::exchange(accept.failing, true)) {
      log::warning("nbd.accept_failed", {{"error", errno_error(-result, "accept").message}});
    }
    pause_accepts();
    return;
  } else if (result == -EBADF || result == -EINVAL || result == -ENOTSOCK) {
    log::error("nbd.listener_broken", {{"error", errno_error(-result, "accept").message}});
    return;
  }
  arm_accepts();
}

}  // namespace strata::nbd
