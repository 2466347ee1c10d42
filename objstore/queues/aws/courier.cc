// Scans the stored queues periodically and posts to HTTP subscribers with backoff.
#include "objstore/queues/aws/courier.h"

#include <future>

#include "common/async/when_all.h"
#include "common/base/log.h"
#include "objstore/queues/aws/attributes.h"

namespace strata::queues {
namespace {

constexpr std::chrono::seconds kRoundPause{10};
constexpr std::chrono::milliseconds kFirstRetry{250};
constexpr std::chrono::milliseconds kLastRetry{30'000};
constexpr size_t kPostsAtOnce = 8;  // to an endpoint that has just taken one
// Hides a message from peers while it is being posted.
constexpr uint64_t kPostHiddenMs = 2000 * post::kPostTimeMax.count();

async::detail::Detached tell_when_empty(async::Gate& gate,
                                        std::shared_ptr<std::promise<void>> empty) {
  co_await gate.empty();
  empty->set_value();
}

}  // namespace

Status Courier::start() {
  TRY_ASSIGN(thread_, async::LoopThread::start("queues"));
  running_ = true;
  return {};
}

void Courier::begin_rounds() {
  thread_->loop().post([this] {
    on_loop_.check();
    async::spawn(gate_, make_rounds());
  });
}

void Courier::stop() {
  if (!std::exchange(running_, false)) return;
  poster_.stop();
  const auto empty = std::make_shared<std::promise<void>>();
  const std::future<void> is_empty = empty->get_future();
  thread_->loop().post([this, empty] {
    on_loop_.check();
    gate_.close();
    for (async::Timer* const timer : resting_) {
      async::EventLoop::current().set_timer(*timer, Deadline::after(Duration(0)));
    }
    tell_when_empty(gate_, empty);
  });
  is_empty.wait();
}

void Courier::attend(const std::string& mailbox) {
  thread_->loop().post([this, mailbox] {
    on_loop_.check();
    begin_work(mailbox);
  });
}

async::Task<void> Courier::rest(Duration length) {
  if (gate_.closed()) co_return;
  async::SleepAwaiter sleep(Deadline::after(length));
  resting_.insert(&sleep);
  co_await sleep;
  resting_.erase(&sleep);
}

async::Task<Status> Courier::make_round() {
  std::string after;
  while (!gate_.closed()) {
    CO_TRY_ASSIGN(const std::vector<std::string> names, co_await ground_.mailboxes.names(after));
    if (names.empty()) break;
    for (const std::string& mailbox : names) {
      if (mailbox.starts_with("arn:aws:sns:")) {
        begin_work(mailbox);
      } else if (!gate_.closed() && !at_work_.contains(mailbox)) {
        // One queue after the other, so that a round takes little from requests.
        const Result<bool> more = co_await step(mailbox, 0);
        if (more.ok() && *more) begin_work(mailbox);
      }
    }
    after = names.back();
  }
  co_return Status();
}

async::Task<void> Courier::make_rounds() {
  while (!gate_.closed()) {
    const Status made = co_await make_round();
    if (!made.ok()) log::debug("queues.round", {{"error", made.error().message}});
    co_await rest(kRoundPause);
  }
}

void Courier::begin_work(const std::string& mailbox) {
  if (gate_.closed() || !at_work_.insert_or_assign(mailbox, true).second) return;
  async::spawn(gate_, work_on(mailbox));
}

async::Task<void> Courier::work_on(std::string mailbox) {
  std::chrono::milliseconds retry = kFirstRetry;
  size_t posts = 1;
  while (!gate_.closed() && std::exchange(at_work_[mailbox], false)) {
    const Result<bool> more = co_await step(mailbox, posts);
    if (!more.ok() || *more) at_work_[mailbox] = true;
    posts = more.ok() ? kPostsAtOnce : 1;
    if (more.ok()) {
      retry = kFirstRetry;
      continue;
    }
    if (retry == kFirstRetry && !gate_.closed()) {
      log::warning("queues.retrying", {{"for", mailbox}, {"error", more.error().message}});
    }
    co_await rest(retry);
    retry = std::min(2 * retry, kLastRetry);
  }
  at_work_.erase(mailbox);
}

// A queue id is in the catalog before it gets its first message, and ids are never reused. So a
// stored queue that the catalog does not refer to is garbage.
async::Task<Result<bool>> Courier::step(const std::string& mailbox, size_t posts) {
  const bool of_queue = mailbox.starts_with("arn:aws:sqs:");
  std::string arn = mailbox.substr(0, mailbox.rfind(of_queue ? '/' : ':'));
  CO_TRY_ASSIGN(std::optional<Resource> owner, co_await ground_.catalog.find(arn));
  if (!owner) {
    // Its messages would be deleted, so confirm with a second lookup.
    std::string after;
    CO_TRY_ASSIGN(auto listed, co_await ground_.catalog.list(arn, std::move(after), 1));
    if (!listed.empty() && listed.front().arn == arn) owner = std::move(listed.front());
  }
  if (owner && owner->mailbox == mailbox) {
    const uint64_t age_ms = 1000 * number_at(*owner, "MessageRetentionPeriod");
    CO_TRY(co_await ground_.mailboxes.expire(mailbox, age_ms));
    co_return false;
  }
  if (const Subscriber* const subscriber = owner ? owner->subscriber(mailbox) : nullptr) {
    Result<bool> more = co_await post_some(*subscriber, posts);
    co_return more;
  }
  CO_TRY_ASSIGN(const bool gone, co_await ground_.mailboxes.discard_some(mailbox));
  co_return !gone;
}

// A post that fails goes to the back, so that one which the endpoint always refuses stops no other.
async::Task<Result<bool>> Courier::post_some(Subscriber subscriber, size_t posts) {
  const Receiving how{posts, kPostHiddenMs};
  CO_TRY_ASSIGN(auto taken, co_await ground_.mailboxes.receive(subscriber.arn, how));
  if (taken.empty()) co_return false;
  std::vector<async::Task<Status>> under_way;
  for (Received& one : taken) {
    post::Request request{subscriber.endpoint,
                          {one.message.system.begin(), one.message.system.end()},
                          std::move(one.message.body)};
    request.fields.emplace_back("User-Agent", "Amazon Simple Notification Service Agent");
    under_way.push_back(poster_.deliver(std::move(request)));
  }
  const std::vector<Status> outcomes = co_await async::when_all(std::move(under_way));
  std::vector<std::string> delivered;
  std::vector<Hiding> failed;
  for (size_t i = 0; i < taken.size(); ++i) {
    if (outcomes[i].ok()) {
      delivered.push_back(taken[i].place);
    } else {
      failed.push_back({taken[i].place, 0});
    }
  }
  const bool any = !delivered.empty();
  CO_TRY(co_await ground_.mailboxes.remove(subscriber.arn, std::move(delivered)));
  CO_TRY(co_await ground_.mailboxes.hide(subscriber.arn, std::move(failed)));
  if (!any) co_return outcomes.front().error();
  co_return true;
}

}  // namespace strata::queues
