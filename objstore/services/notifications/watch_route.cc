// The server side of `strata watch`: the /v1/watches route and the expiry of idle watches.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "common/base/codec/http_date.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/runtime/worker/job_queue.h"
#include "objstore/services/notifications/watch.h"

namespace strata::notifications {
namespace {

constexpr std::chrono::seconds kWatchWait{1};
// A watch that is not polled for this long has lost its client.
constexpr std::chrono::seconds kWatchIdleMax{10};

// No names select all kinds but kOverwritten and kArchived, which the next event implies.
Result<object::EventKinds> watched_kinds(const std::vector<std::string>& names) {
  using object::EventKind;
  object::EventKinds kinds;
  std::vector<std::string> known;
  for (uint8_t number = 1; number <= object::kEventKindsMax; ++number) {
    const auto kind = static_cast<EventKind>(number);
    if (kind == EventKind::kTest || kind == EventKind::kCall) continue;
    known.emplace_back(object::event_kind_name(kind));
    const bool usual = kind != EventKind::kOverwritten && kind != EventKind::kArchived;
    const bool named = std::find(names.begin(), names.end(), known.back()) != names.end();
    if (names.empty() ? usual : named) kinds.add(kind);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) != 0) continue;
    return Error(Code::kInvalidArgument,
                 fmt::format("the kinds of events are {}", fmt::join(known, ", ")));
  }
  return kinds;
}

WatchedEvent watched_event(const object::Event& event) {
  const object::ObjectInfo& info = event.object;
  return {.time = codec::format_iso8601(std::chrono::floor<std::chrono::milliseconds>(event.time)),
          .event = std::string(object::event_kind_name(event.kind)),
          .bucket = event.bucket,
          .key = info.key,
          .version_id = event.versioned ? std::optional(info.version_id) : std::nullopt,
          .size = info.size_bytes,
          .etag = info.etag,
          .sequencer = fmt::format("{:018X}", event.sequencer),
          .cause = event.cause};
}

class Watches {
 public:
  Watches(events::Feed& feed, object::ObjectStore& store) : feed_(feed), store_(store) {}

  async::Task<Result<Watch>> begin(NewWatch request) {
    object::Subscription filter;
    filter.prefix = request.prefix;
    filter.suffix = request.suffix;
    CO_TRY_ASSIGN(filter.kinds, watched_kinds(request.events));
    CO_TRY(co_await store_.bucket(request.bucket));
    CO_TRY_ASSIGN(Listener listener, feed_.listen(request.bucket, std::move(filter)));
    events::Listener& source = *listener;
    CO_TRY(co_await source.ready());
    Watch watch{fmt::format("{:016x}", SystemRandom().below(UINT64_MAX))};
    CO_TRY(keep(watch.id, std::move(listener)));
    co_return std::move(watch);
  }

  async::Task<Result<WatchedEvents>> poll(WatchId watch) {
    CO_TRY_ASSIGN(Listener listener, take(watch.id));
    events::Listener& source = *listener;
    const Deadline end = Deadline::after(kWatchWait);
    CO_TRY_ASSIGN(const events::FeedBatch batch, co_await source.next(end));
    CO_TRY(keep(watch.id, std::move(listener)));
    WatchedEvents reply;
    for (const object::Event& event : batch.events) reply.events.push_back(watched_event(event));
    reply.missed = batch.missed;
    co_return std::move(reply);
  }

  Status remove(const WatchId& watch) {
    TRY(take(watch.id));
    return {};
  }

 private:
  using Listener = std::unique_ptr<events::Listener>;
  struct IdleWatch {
    Listener listener;
    SteadyTime since;
  };

  // Checks out the watch's listener, so that no other call can use it meanwhile.
  Result<Listener> take(const std::string& id) {
    const MutexLock lock(mutex_);
    auto node = resting_.extract(id);
    if (node) return std::move(node.mapped().listener);
    return Error(Code::kNotFound,
                 fmt::format("the watch has ended: the server was restarted, or nobody fetched its "
                             "events for {} s",
                             kWatchIdleMax.count()));
  }

  Status keep(const std::string& id, Listener listener) {
    const MutexLock lock(mutex_);
    if (!sweeping_) TRY(sweeper_.every(kWatchIdleMax, [this] { sweep(); }));
    sweeping_ = true;
    resting_[id] = {std::move(listener), std::chrono::steady_clock::now()};
    return {};
  }

  // Changes cost more while anybody listens, so a watch must not outlive its client for long.
  void sweep() {
    const MutexLock lock(mutex_);
    const SteadyTime limit = std::chrono::steady_clock::now() - kWatchIdleMax;
    std::erase_if(resting_, [limit](const auto& one) { return one.second.since < limit; });
  }

  events::Feed& feed_;
  object::ObjectStore& store_;
  Mutex mutex_;
  std::map<std::string, IdleWatch> resting_ GUARDED_BY(mutex_);
  bool sweeping_ GUARDED_BY(mutex_) = false;
  worker::JobQueue sweeper_{"watching events"};
};

}  // namespace

void add_watch_routes(gateway::Router& router, events::Feed& feed, object::ObjectStore& store) {
  const auto watches = std::make_shared<Watches>(feed, store);
  router.add_waiting(kCreateWatch, std::bind_front(&Watches::begin, watches));
  router.add_waiting(kPollWatch, std::bind_front(&Watches::poll, watches));
  router.add(kDeleteWatch, std::bind_front(&Watches::remove, watches));
}

}  // namespace strata::notifications
