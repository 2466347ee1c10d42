// Fetches events from peers in rounds and merges them by sequencer.
#include "objstore/services/events/relay.h"

#include <algorithm>

#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/base/random.h"

namespace strata::events {
namespace {

constexpr Duration kQuietRoundPause = std::chrono::milliseconds(50);
constexpr Duration kBusyRoundPause = std::chrono::milliseconds(10);
constexpr Duration kFailedRoundPause = std::chrono::milliseconds(500);
constexpr Duration kLastFetchMax = std::chrono::seconds(3);
// A round may exceed a listener's buffer, so pause after this many events to let it drain.
constexpr size_t kEventsAtOnce = 32;
constexpr Duration kListenersPause = std::chrono::milliseconds(2);
// Bounds the acks kept as peers come and go. The peer silent for longest is dropped.
constexpr size_t kAcksMax = 1000;

}  // namespace

// State used by the handlers of peer requests, which may still run after the relay is destroyed.
struct Relay::SharedState {
  explicit SharedState(std::function<void(bool)> set_wanted)
      : collector(SystemRandom().next_u64(), clock, std::move(set_wanted)) {}

  [[nodiscard]] std::string request() {
    const MutexLock lock(mutex);
    return packed_request;
  }
  void set_request(const FetchRequest& request) {
    const MutexLock lock(mutex);
    packed_request = request.buckets.empty() ? std::string() : pack_fetch_request(request);
  }
  [[nodiscard]] std::string serve_fetch(const std::string& packed) {
    const Result<FetchRequest> request = unpack_fetch_request(packed);
    return request.ok() ? collector.serve_fetch(*request) : std::string();
  }

  io::SystemClock clock;
  Collector collector;
  Mutex mutex;
  std::string packed_request GUARDED_BY(mutex);
};

Relay::Relay(store::PeerQueries& peers, RelaySink& sink, std::function<void(bool)> set_wanted,
             std::unique_ptr<async::LoopThread> thread)
    : peers_(peers),
      sink_(sink),
      shared_(std::make_shared<SharedState>(std::move(set_wanted))),
      thread_(std::move(thread)) {}

Result<std::unique_ptr<Relay>> Relay::start(store::PeerQueries& peers, RelaySink& sink,
                                            std::function<void(bool)> set_wanted) {
  TRY_ASSIGN(std::unique_ptr<async::LoopThread> thread, async::LoopThread::start("listeners"));
  std::unique_ptr<Relay> relay(new Relay(peers, sink, std::move(set_wanted), std::move(thread)));
  const std::shared_ptr<SharedState> shared = relay->shared_;
  peers.reply(kFetchTopic,
              [shared](const std::string& request) { return shared->serve_fetch(request); });
  peers.reply(kSubscribersTopic,
              [shared](const std::string& /*nothing*/) { return shared->request(); });
  std::promise<void> started;
  std::promise<void> ended;
  const std::future<void> start = started.get_future();
  relay->ended_ = ended.get_future();
  relay->thread_->loop().post([&] { relay->run(std::move(started), std::move(ended)); });
  start.wait();
  return relay;
}

Relay::~Relay() {
  thread_->loop().post([this] {
    on_loop_.check();
    stopped_ = true;
    notifier_.notify();
  });
  ended_.wait();
  shared_->collector.close(Deadline::after(kLastFetchMax));
  peers_.reply(kFetchTopic, nullptr);
  peers_.reply(kSubscribersTopic, nullptr);
}

void Relay::keep(const object::Event& event) {
  shared_->collector.keep(event);
}

void Relay::wake() {
  thread_->loop().post([this] {
    on_loop_.check();
    woken_ = true;
    notifier_.notify();
  });
}

async::detail::Detached Relay::run(std::promise<void> started, std::promise<void> ended) {
  on_loop_.check();
  co_await learn_subscribers();
  started.set_value();
  while (!stopped_) {
    if (std::exchange(woken_, false)) {
      co_await gather();
    } else {
      co_await notifier_.wait_until(Deadline::never());
    }
  }
  ended.set_value();
}

// Asks peers for their subscriptions now: their next round would miss this server's first changes.
async::Task<void> Relay::learn_subscribers() {
  const std::string topic = kSubscribersTopic;
  const std::string nothing;
  const Result<std::vector<std::string>> requests = co_await peers_.ask(topic, nothing);
  if (!requests.ok()) co_return;
  for (const std::string& request : *requests) (void)shared_->serve_fetch(request);
}

async::Task<void> Relay::gather() {
  FetchRequest request{.subscriber = SystemRandom().next_u64()};
  last_reply_round_.clear();
  RoundResult held;
  bool failing = false;
  while (true) {
    request.buckets = stopped_ ? BucketNames() : sink_.begin_round(round_);
    Result<RoundResult> fetched = co_await fetch(request);
    if (request.buckets.empty()) co_return;  // that round unsubscribed from the peers
    if (!fetched.ok() && !failing)
      log::warning("events.relay", {{"error", fetched.error().to_string()}});
    failing = !fetched.ok();
    Duration pause = kFailedRoundPause;
    if (fetched.ok()) {
      sink_.end_round(round_++);
      pause = fetched->events.empty() ? kQuietRoundPause : kBusyRoundPause;
      co_await pass_on(held, *fetched);
      held = std::move(*fetched);
    }
    if (!stopped_) co_await notifier_.wait_until(Deadline::after(pause));
  }
}

async::Task<Result<Relay::RoundResult>> Relay::fetch(FetchRequest& request) {
  shared_->set_request(request);
  const std::string topic = kFetchTopic;
  const std::string packed_request = pack_fetch_request(request);
  CO_TRY_ASSIGN(const std::vector<std::string> replies, co_await peers_.ask(topic, packed_request));
  RoundResult fetched{.round = round_};
  for (const std::string& reply : replies) {
    const Result<EventBatch> batch = unpack_batch(reply);
    if (!batch.ok()) continue;
    last_reply_round_[batch->collector] = round_;
    if (std::exchange(request.acks[batch->collector], batch->number) == batch->number) continue;
    if (!unpack_events(batch->events, fetched.events).ok()) ++fetched.missed[""];
    for (const auto& missed : batch->missed) fetched.missed[missed.first] += missed.second;
  }
  while (last_reply_round_.size() > kAcksMax) {
    const auto oldest =
        std::ranges::min_element(last_reply_round_, {}, [](const auto& one) { return one.second; });
    request.acks.erase(oldest->first);
    last_reply_round_.erase(oldest);
  }
  std::ranges::sort(fetched.events, {}, &object::Event::sequencer);
  co_return std::move(fetched);
}

// Passes on the previous round's events, merged with those of this round that happened earlier.
async::Task<void> Relay::pass_on(RoundResult& before, RoundResult& now) {
  auto late = now.events.begin();
  size_t passed = 0;
  for (auto next = before.events.begin(); next != before.events.end();) {
    if (late != now.events.end() && late->sequencer < next->sequencer) {
      sink_.on_event(*late++, now.round);
    } else {
      sink_.on_event(*next++, before.round);
    }
    if (++passed % kEventsAtOnce == 0 && !stopped_) {
      co_await notifier_.wait_until(Deadline::after(kListenersPause));
    }
  }
  now.events.erase(now.events.begin(), late);
  for (const auto& missed : before.missed) {
    sink_.on_missed(missed.first, missed.second, before.round);
  }
}

}  // namespace strata::events
