// Scans the stored queues periodically and posts to HTTP subscribers with backoff.
#include "objstore/api/sqs_sns/dispatcher.h"

#include <algorithm>
#include <future>

#include "common/base/backoff.h"
#include "common/base/log.h"
#include "common/base/moto_mode.h"
#include "common/runtime/async/when_all.h"
#include "objstore/api/sqs_sns/attributes.h"
#include "objstore/api/sqs_sns/parked_posts.h"
#include "objstore/api/sqs_sns/queue_encryption.h"
#include "objstore/services/queues/message_mover.h"

namespace strata::queues {
namespace {

constexpr std::chrono::seconds kRoundPause{10};
constexpr size_t kQueuesPerRound = 200;  // besides all HTTP subscribers, whose ids sort first
constexpr int kDiscardPauseFactor = 9;   // discarding a queue leaves 90 % of the time to requests
constexpr std::chrono::milliseconds kFirstRetry{250};
constexpr std::chrono::milliseconds kLastRetry{30'000};
constexpr size_t kPostsAtOnce = 8;  // to an endpoint whose last post succeeded
// For a refused post that cannot be parked: its pause grows by this much with each attempt.
constexpr uint64_t kRefusedPauseMs = 5000;
constexpr uint64_t kRefusedPauseMsMax = 60'000;
// Hides a message from peers while it is being posted.
constexpr uint64_t kPostHiddenMs = 2000 * http_client::kPostTimeMax.count();

async::detail::Detached signal_when_empty(async::TaskGroup& tasks,
                                          std::shared_ptr<std::promise<void>> empty) {
  co_await tasks.empty();
  empty->set_value();
}

async::Task<Status> send_as_new(const Deps& deps, const Resource& queue,
                                std::span<Message> messages) {
  for (Message& message : messages) {
    message.id = deps.new_uuid();
    message.delay_ms = 1000 * number_at(queue, "DelaySeconds");
  }
  return send_to_queue(deps, queue, messages);
}

}  // namespace

Status Dispatcher::start() {
  TRY_ASSIGN(thread_, async::LoopThread::start("queues"));
  add_subscriber_targets(deps_, http_client_);
  running_ = true;
  return {};
}

void Dispatcher::start_scanning() {
  scans_ = true;
  thread_->loop().post([this] {
    on_loop_.check();
    async::spawn(tasks_, scan_periodically());
  });
}

void Dispatcher::stop() {
  if (!std::exchange(running_, false)) return;
  http_client_.stop();
  const auto empty = std::make_shared<std::promise<void>>();
  const std::future<void> is_empty = empty->get_future();
  thread_->loop().post([this, empty] {
    on_loop_.check();
    tasks_.close();
    end_rests();
    signal_when_empty(tasks_, empty);
  });
  is_empty.wait();
}

void Dispatcher::pause(bool cancel_posts) {
  const auto empty = std::make_shared<std::promise<void>>();
  const std::future<void> is_empty = empty->get_future();
  thread_->loop().post([this, empty] {
    on_loop_.check();
    paused_ = true;
    end_rests();
    signal_when_empty(tasks_, empty);
  });
  if (cancel_posts) http_client_.cancel(posts_cancelled_);
  is_empty.wait();
  posts_cancelled_ = false;
}

void Dispatcher::resume() {
  scan_all_next();
  thread_->loop().post([this] {
    on_loop_.check();
    paused_ = false;
  });
  if (scans_) start_scanning();
}

void Dispatcher::end_rests() {
  for (async::Timer* const timer : resting_) {
    async::EventLoop::current().set_timer(*timer, Deadline::after(Duration(0)));
  }
}

void Dispatcher::schedule(const std::string& queue_id) {
  thread_->loop().post([this, queue_id] {
    on_loop_.check();
    begin_work(queue_id);
  });
}

async::Task<void> Dispatcher::rest(Duration length) {
  if (is_halted()) co_return;
  async::SleepAwaiter sleep(Deadline::after(length));
  resting_.insert(&sleep);
  co_await sleep;
  resting_.erase(&sleep);
}

async::Task<Status> Dispatcher::make_round() {
  const bool all = scan_all_.exchange(false);
  const std::string resume = all ? "" : scanned_to_;
  size_t left = all ? SIZE_MAX : kQueuesPerRound;
  std::string after;
  while (!is_halted()) {
    CO_TRY_ASSIGN(const std::vector<std::string> names, co_await deps_.message_store.names(after));
    if (names.empty()) break;
    for (const std::string& queue_id : names) {
      after = queue_id;
      if (service_in_arn(queue_id) == "sns") {
        begin_work(queue_id);
      } else if (queue_id <= resume) {
        after = resume;
        break;
      } else if (!is_halted() && !at_work_.contains(queue_id)) {
        // One queue at a time, so that the scan barely competes with requests.
        const Result<bool> more = co_await step(queue_id, 0);
        if (more.ok() && *more) begin_work(queue_id);
        scanned_to_ = queue_id;
        if (--left == 0) co_return Status();
      }
    }
  }
  scanned_to_.clear();
  co_return Status();
}

async::Task<void> Dispatcher::scan_periodically() {
  while (!is_halted()) {
    Status made = co_await make_round();
    if (made.ok() && deps_.rules.waits_after_deletion) made = co_await deps_.deletions.expire();
    if (!made.ok()) log::debug("queues.round", {{"error", made.error().message}});
    co_await rest(kRoundPause);
  }
}

void Dispatcher::begin_work(const std::string& queue_id) {
  if (is_halted() || !at_work_.insert_or_assign(queue_id, true).second) return;
  async::spawn(tasks_, work_on(queue_id));
}

async::Task<void> Dispatcher::work_on(std::string queue_id) {
  Backoff retry(kFirstRetry, kLastRetry);
  size_t posts = 1;
  while (!is_halted() && std::exchange(at_work_[queue_id], false)) {
    const Result<bool> more = co_await step(queue_id, posts);
    if (!more.ok() || *more) at_work_[queue_id] = true;
    posts = more.ok() ? kPostsAtOnce : 1;
    if (more.ok()) {
      retry.reset();
      continue;
    }
    const Duration wait = retry.next();
    if (wait == kFirstRetry && !is_halted()) {
      log::warning("queues.retrying", {{"for", queue_id}, {"error", more.error().message}});
    }
    co_await rest(wait);
  }
  at_work_.erase(queue_id);
  refusing_.erase(queue_id);
}

// A queue id is in the catalog before it gets its first message, and ids are never reused. So a
// stored queue that the catalog does not refer to is garbage.
async::Task<Result<bool>> Dispatcher::step(const std::string& queue_id, size_t posts) {
  const bool of_queue = service_in_arn(queue_id) == "sqs";
  std::string arn = queue_id.substr(0, queue_id.rfind(of_queue ? '/' : ':'));
  CO_TRY_ASSIGN(const auto owner, co_await deps_.catalog.find_confirmed(std::move(arn)));
  if (owner && owner->queue_id == queue_id) {
    const uint64_t age_ms = 1000 * number_at(*owner, "MessageRetentionPeriod");
    // Between two frozen times a suite's clock is the real one. Calls still expire what they meet.
    if (!moto_mode::is_on()) CO_TRY(co_await deps_.message_store.expire(queue_id, age_ms));
    if (posts == 0 || !owner->is_moving()) co_return owner->is_moving();
    CO_TRY(co_await run_move_task(*owner));
    co_return false;
  }
  if (const Subscriber* const subscriber = owner ? owner->subscriber(queue_id) : nullptr) {
    std::string key_id = text_at(owner->attributes, kKmsKeyId);
    Result<bool> more = co_await post_some(*subscriber, std::move(key_id), posts);
    co_return more;
  }
  const SteadyTime begun = std::chrono::steady_clock::now();
  if (!of_queue) CO_TRY(co_await drop_parked_posts(deps_, queue_id));
  CO_TRY_ASSIGN(const bool gone, co_await deps_.message_store.discard_some(queue_id));
  const Duration took = std::chrono::steady_clock::now() - begun;
  if (!gone && of_queue && posts != 0) co_await rest(kDiscardPauseFactor * took);
  co_return !gone;
}

async::Task<Status> Dispatcher::run_move_task(const Resource& queue) {
  const MoveTask& task = queue.move_tasks.front();
  const std::string name = "move-task." + task.id;
  const auto lease = co_await deps_.peers.lease(name);
  // If the holder dies, a later scan takes over.
  if (!lease.ok() && lease.error().code == Code::kBusy) co_return Status();
  if (!lease.ok()) co_return lease.error();
  const MessageMover mover{deps_.catalog, deps_.message_store,
                           std::bind_front(send_as_new, std::cref(deps_))};
  for (bool goes_on = true; goes_on;) {
    co_await rest(pause_before_step(task));
    const async::KeyMutex::Guard guard = co_await moving_.lock(queue.arn);
    if (is_halted() || (*lease != nullptr && !(*lease)->held())) break;
    CO_TRY_ASSIGN(goes_on, co_await mover.step(queue.arn, task.id));
  }
  co_return Status();
}

// A refused post is parked, or else hidden for a while. After any other failure a post moves to the
// back of the queue.
async::Task<Result<bool>> Dispatcher::post_some(Subscriber subscriber, std::string key_id,
                                                size_t posts) {
  const ReceiveOptions how{posts, kPostHiddenMs};
  CO_TRY_ASSIGN(auto taken, co_await deps_.message_store.receive(subscriber.arn, how));
  if (taken.empty()) co_return false;
  std::vector<async::Task<Status>> in_flight;
  for (const Received& one : taken) {
    http_client::Request request =
        post_request(subscriber.endpoint, one.message.system, one.message.body);
    request.cancelled = &posts_cancelled_;
    in_flight.push_back(http_client_.deliver(std::move(request)));
  }
  const std::vector<Status> outcomes = co_await async::when_all(std::move(in_flight));
  std::vector<std::string> settled;
  std::vector<VisibilityChange> failed;
  bool is_up = false;
  for (size_t i = 0; i < taken.size(); ++i) {
    Status done = outcomes[i];
    const bool refused = !done.ok() && done.error().reason == http_client::kReasonRejected;
    const uint64_t attempts = taken[i].head.receives;
    is_up = is_up || done.ok() || refused;
    if (refused) {
      const Error& error = outcomes[i].error();
      if (refusing_.insert(subscriber.arn).second) {
        log::warning("queues.retrying", {{"for", subscriber.arn}, {"error", error.message}});
      }
      done = co_await park_post(deps_, subscriber.arn, key_id, std::move(taken[i].message), error);
    }
    if (done.ok()) {
      settled.push_back(taken[i].message_key);
    } else {
      const uint64_t hidden_ms = std::min(attempts * kRefusedPauseMs, kRefusedPauseMsMax);
      failed.push_back({taken[i].message_key, refused ? hidden_ms : 0});
    }
  }
  CO_TRY(co_await deps_.message_store.remove(subscriber.arn, std::move(settled)));
  CO_TRY(co_await deps_.message_store.set_visibility(subscriber.arn, std::move(failed)));
  if (!is_up) co_return outcomes.front().error();
  co_return true;
}

}  // namespace strata::queues
