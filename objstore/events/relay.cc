// Fetches events from peers in rounds and merges them by sequencer.
#include "objstore/events/relay.h"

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
constexpr size_t kReceiptsMax = 1000;

}  // namespace

// State used by the handlers of peer requests, which may still run after the relay is destroyed.
struct Relay::Desk {
  explicit Desk(std::function<void(bool)> set_wanted)
      : collector(SystemRandom().next_u64(), clock, std::move(set_wanted)) {}

  [[nodiscard]] std::string wish() {
    const MutexLock lock(mutex);
    return packed_wish;
  }
  void set_wish(const Wish& wish) {
    const MutexLock lock(mutex);
    packed_wish = wish.buckets.empty() ? std::string() : pack_wish(wish);
  }
  [[nodiscard]] std::string hand_over(const std::string& packed) {
    const Result<Wish> wish = unpack_wish(packed);
    return wish.ok() ? collector.hand_over(*wish) : std::string();
  }

  io::SystemClock clock;
  Collector collector;
  Mutex mutex;
  std::string packed_wish GUARDED_BY(mutex);
};

Relay::Relay(replica::Neighbours& neighbours, Audience& audience,
             std::function<void(bool)> set_wanted, std::unique_ptr<async::LoopThread> thread)
    : neighbours_(neighbours),
      audience_(audience),
      desk_(std::make_shared<Desk>(std::move(set_wanted))),
      thread_(std::move(thread)) {}

Result<std::unique_ptr<Relay>> Relay::start(replica::Neighbours& neighbours, Audience& audience,
                                            std::function<void(bool)> set_wanted) {
  TRY_ASSIGN(std::unique_ptr<async::LoopThread> thread, async::LoopThread::start("listeners"));
  std::unique_ptr<Relay> relay(
      new Relay(neighbours, audience, std::move(set_wanted), std::move(thread)));
  const std::shared_ptr<Desk> desk = relay->desk_;
  neighbours.reply(kFetchTopic, [desk](const std::string& wish) { return desk->hand_over(wish); });
  neighbours.reply(kWishTopic, [desk](const std::string& /*nothing*/) { return desk->wish(); });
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
    bell_.ring();
  });
  ended_.wait();
  desk_->collector.close(Deadline::after(kLastFetchMax));
  neighbours_.reply(kFetchTopic, nullptr);
  neighbours_.reply(kWishTopic, nullptr);
}

void Relay::keep(const object::Event& event) {
  desk_->collector.keep(event);
}

void Relay::wake() {
  thread_->loop().post([this] {
    on_loop_.check();
    woken_ = true;
    bell_.ring();
  });
}

async::detail::Detached Relay::run(std::promise<void> started, std::promise<void> ended) {
  on_loop_.check();
  co_await learn_wishes();
  started.set_value();
  while (!stopped_) {
    if (std::exchange(woken_, false)) {
      co_await gather();
    } else {
      co_await bell_.until(Deadline::never());
    }
  }
  ended.set_value();
}

// Subscribers' next round would come too late for the first changes through this server.
async::Task<void> Relay::learn_wishes() {
  const std::string topic = kWishTopic;
  const std::string nothing;
  const Result<std::vector<std::string>> wishes = co_await neighbours_.ask(topic, nothing);
  if (!wishes.ok()) co_return;
  for (const std::string& wish : *wishes) (void)desk_->hand_over(wish);
}

async::Task<void> Relay::gather() {
  Wish wish{.gatherer = SystemRandom().next_u64()};
  last_heard_.clear();
  Haul held;
  bool failing = false;
  while (true) {
    wish.buckets = stopped_ ? BucketNames() : audience_.begin_round(round_);
    Result<Haul> haul = co_await fetch(wish);
    if (wish.buckets.empty()) co_return;  // that round told the others
    if (!haul.ok() && !failing) log::warning("events.relay", {{"error", haul.error().to_string()}});
    failing = !haul.ok();
    Duration pause = kFailedRoundPause;
    if (haul.ok()) {
      audience_.end_round(round_++);
      pause = haul->events.empty() ? kQuietRoundPause : kBusyRoundPause;
      co_await pass_on(held, *haul);
      held = std::move(*haul);
    }
    if (!stopped_) co_await bell_.until(Deadline::after(pause));
  }
}

async::Task<Result<Relay::Haul>> Relay::fetch(Wish& wish) {
  desk_->set_wish(wish);
  const std::string topic = kFetchTopic;
  const std::string question = pack_wish(wish);
  CO_TRY_ASSIGN(const std::vector<std::string> replies, co_await neighbours_.ask(topic, question));
  Haul haul{.round = round_};
  for (const std::string& reply : replies) {
    const Result<Parcel> parcel = unpack_parcel(reply);
    if (!parcel.ok()) continue;
    last_heard_[parcel->collector] = round_;
    if (std::exchange(wish.receipts[parcel->collector], parcel->number) == parcel->number) continue;
    if (!unpack_events(parcel->events, haul.events).ok()) ++haul.missed[""];
    for (const auto& missed : parcel->missed) haul.missed[missed.first] += missed.second;
  }
  while (last_heard_.size() > kReceiptsMax) {
    const auto oldest =
        std::ranges::min_element(last_heard_, {}, [](const auto& one) { return one.second; });
    wish.receipts.erase(oldest->first);
    last_heard_.erase(oldest);
  }
  std::ranges::sort(haul.events, {}, &object::Event::sequencer);
  co_return std::move(haul);
}

// Passes on the previous round's events, merged with those of this round that happened earlier.
async::Task<void> Relay::pass_on(Haul& before, Haul& now) {
  auto late = now.events.begin();
  size_t passed = 0;
  for (auto next = before.events.begin(); next != before.events.end();) {
    if (late != now.events.end() && late->sequencer < next->sequencer) {
      audience_.hear(*late++, now.round);
    } else {
      audience_.hear(*next++, before.round);
    }
    if (++passed % kEventsAtOnce == 0 && !stopped_) {
      co_await bell_.until(Deadline::after(kListenersPause));
    }
  }
  now.events.erase(now.events.begin(), late);
  for (const auto& missed : before.missed) {
    audience_.miss(missed.first, missed.second, before.round);
  }
}

}  // namespace strata::events
