// Filters live events into a bounded buffer for each listener.
#include "objstore/events/feed.h"

#include <fmt/format.h>

#include "common/base/check.h"
#include "common/base/mutex.h"
#include "objstore/events/bell.h"
#include "objstore/events/relay.h"
#include "objstore/object/outbox.h"

namespace strata::events {
namespace {

constexpr Duration kReadyMax = std::chrono::seconds(15);
// Without a relay all listeners begin in round 0, and all events come in this one.
constexpr uint64_t kOnlyRound = 1;

size_t memory_of(const Event& event) noexcept {
  constexpr size_t kSmallTextsBytes = 512;
  const object::ObjectInfo& info = event.object;
  size_t bytes = sizeof(Event) + kSmallTextsBytes + info.key.size() + info.extras.azure.size() +
                 event.cause.user_agent.size();
  for (const auto* pairs : {&info.attributes.user_metadata, &info.extras.tags}) {
    for (const auto& [name, value] : *pairs) bytes += name.size() + value.size();
  }
  return bytes;
}

Error feed_closed() {
  return {Code::kClosed, "the server stops"};
}

}  // namespace

class Feed::Ears final : public Audience {
 public:
  [[nodiscard]] BucketNames begin_round(uint64_t round) override;
  void end_round(uint64_t round) override;
  void hear(const Event& event, uint64_t round) override;
  void miss(const std::string& bucket, uint64_t events, uint64_t round) override;

  Mutex mutex;
  std::vector<Ear*> all GUARDED_BY(mutex);
  bool closed GUARDED_BY(mutex) = false;
};

class Feed::Ear final : public Listener {
 public:
  Ear(Feed& feed, std::string bucket, Subscription filter)
      : feed_(feed), ears_(*feed.ears_), bucket_(std::move(bucket)), filter_(std::move(filter)) {
    if (feed.relay_) return;
    first_round_ = 0;
    ready_ = true;
  }
  Ear(const Ear&) = delete;
  Ear& operator=(const Ear&) = delete;
  ~Ear() override {
    const MutexLock lock(ears_.mutex);
    std::erase(ears_.all, this);
    if (!feed_.relay_) feed_.outbox_.set_listened(!ears_.all.empty());
  }

  async::Task<Status> ready() override {
    const auto bell = std::make_shared<Bell>();
    const Deadline deadline = Deadline::after(kReadyMax);
    if (begin_to_wait(bell, true)) co_await bell->until(deadline);
    co_return check_ready();
  }

  async::Task<Result<Heard>> next(Deadline deadline) override {
    const auto bell = std::make_shared<Bell>();
    if (begin_to_wait(bell, false)) co_await bell->until(deadline);
    co_return take();
  }

  // Tells the analysis, which cannot see it, that the mutex of `ears` is that of ears_.
  void check_among(const Ears& ears) const REQUIRES(ears.mutex) ASSERT_CAPABILITY(ears_.mutex) {
    CHECK(&ears == &ears_);
  }
  [[nodiscard]] const std::string& begin_round(uint64_t round) REQUIRES(ears_.mutex) {
    first_round_ = std::min(first_round_, round);
    return bucket_;
  }
  void end_round(uint64_t round) REQUIRES(ears_.mutex) {
    if (round >= first_round_ && !std::exchange(ready_, true)) wake();
  }
  void hear(const Event& event, uint64_t round) REQUIRES(ears_.mutex) {
    if (round <= first_round_ || (!bucket_.empty() && bucket_ != event.bucket)) return;
    if (!object::is_wanted(event, filter_)) return;
    if (bytes_ >= kListenerBytesMax || heard_.missed > 0) {
      ++heard_.missed;
      return;
    }
    bytes_ += memory_of(event);
    heard_.events.push_back(event);
    wake();
  }
  void miss(const std::string& bucket, uint64_t events, uint64_t round) REQUIRES(ears_.mutex) {
    if (round <= first_round_ || (!bucket.empty() && bucket != bucket_)) return;
    heard_.missed += events;
    wake();
  }
  void wake() REQUIRES(ears_.mutex) {
    if (bell_) loop_->post([bell = std::move(bell_)] { bell->ring(); });
  }

 private:
  bool begin_to_wait(const std::shared_ptr<Bell>& bell, bool until_ready) {
    const MutexLock lock(ears_.mutex);
    const bool is_there = until_ready ? ready_ : !heard_.events.empty() || heard_.missed > 0;
    if (ears_.closed || is_there) return false;
    bell_ = bell;
    loop_ = &async::EventLoop::current();
    return true;
  }
  Status check_ready() {
    const MutexLock lock(ears_.mutex);
    bell_.reset();
    if (ready_) return {};
    if (ears_.closed) return feed_closed();
    return Error(Code::kBusy, "the other servers cannot be asked for their events; try again");
  }
  Result<Heard> take() {
    const MutexLock lock(ears_.mutex);
    bell_.reset();
    if (ears_.closed && heard_.events.empty()) return feed_closed();
    bytes_ = 0;
    return std::exchange(heard_, {});
  }

  Feed& feed_;
  Ears& ears_;
  const std::string bucket_;
  const Subscription filter_;
  // What that round fetches happened before this listener began.
  uint64_t first_round_ GUARDED_BY(ears_.mutex) = UINT64_MAX;
  bool ready_ GUARDED_BY(ears_.mutex) = false;
  Heard heard_ GUARDED_BY(ears_.mutex);
  size_t bytes_ GUARDED_BY(ears_.mutex) = 0;
  std::shared_ptr<Bell> bell_ GUARDED_BY(ears_.mutex);  // while a task waits on loop_
  async::EventLoop* loop_ GUARDED_BY(ears_.mutex) = nullptr;
};

BucketNames Feed::Ears::begin_round(uint64_t round) {
  BucketNames buckets;
  const MutexLock lock(mutex);
  for (Ear* const ear : all) {
    ear->check_among(*this);
    buckets.insert(ear->begin_round(round));
  }
  return buckets;
}

void Feed::Ears::end_round(uint64_t round) {
  const MutexLock lock(mutex);
  for (Ear* const ear : all) {
    ear->check_among(*this);
    ear->end_round(round);
  }
}

void Feed::Ears::hear(const Event& event, uint64_t round) {
  const MutexLock lock(mutex);
  for (Ear* const ear : all) {
    ear->check_among(*this);
    ear->hear(event, round);
  }
}

void Feed::Ears::miss(const std::string& bucket, uint64_t events, uint64_t round) {
  const MutexLock lock(mutex);
  for (Ear* const ear : all) {
    ear->check_among(*this);
    ear->miss(bucket, events, round);
  }
}

Feed::Feed(object::Outbox& outbox) : outbox_(outbox), ears_(std::make_unique<Ears>()) {
  outbox_.set_tap([this](const Event& event) { ears_->hear(event, kOnlyRound); });
}

Feed::~Feed() {
  outbox_.set_tap(nullptr);
}

Status Feed::join(replica::Neighbours& neighbours) {
  const auto set_wanted = [&outbox = outbox_](bool wanted) { outbox.set_listened(wanted); };
  TRY_ASSIGN(relay_, Relay::start(neighbours, *ears_, set_wanted));
  outbox_.set_tap([&relay = *relay_](const Event& event) { relay.keep(event); });
  return {};
}

Result<std::unique_ptr<Listener>> Feed::listen(std::string bucket, Subscription filter) {
  const MutexLock lock(ears_->mutex);
  if (ears_->closed) return feed_closed();
  if (ears_->all.size() >= kListenersMax) {
    return Error(Code::kBusy, fmt::format("{} clients listen for events already", kListenersMax));
  }
  auto ear = std::make_unique<Ear>(*this, std::move(bucket), std::move(filter));
  ears_->all.push_back(ear.get());
  if (relay_) {
    relay_->wake();
  } else {
    outbox_.set_listened(true);
  }
  return std::unique_ptr<Listener>(std::move(ear));
}

void Feed::close() {
  const MutexLock lock(ears_->mutex);
  ears_->closed = true;
  for (Ear* const ear : ears_->all) {
    ear->check_among(*ears_);
    ear->wake();
  }
}

}  // namespace strata::events
