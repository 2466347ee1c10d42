// The server side of `strata watch`: the /v1/watches route and the expiry of idle watches.
#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <map>
#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/json.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/base/thread.h"
#include "objstore/object/object_store.h"
#include "objstore/services/events/feed.h"
#include "objstore/services/notifications/watch.h"

namespace strata::notifications {
namespace {

using nlohmann::json;

constexpr std::chrono::seconds kWatchWait{1};
// A watch that is not polled for this long has lost its client.
constexpr std::chrono::seconds kWatchIdleMax{10};

Error bad_watch(std::string text) {
  return {Code::kInvalidArgument, std::move(text)};
}

// names: null selects all kinds but kOverwritten and kArchived, which the next event implies.
Result<object::EventKinds> watched_kinds(const json& names) {
  using object::EventKind;
  if (!names.is_null() && !names.is_array()) return bad_watch("events is a list of names");
  object::EventKinds kinds;
  std::vector<std::string> known;
  for (uint8_t number = 1; number <= object::kEventKindsMax; ++number) {
    const auto kind = static_cast<EventKind>(number);
    if (kind == EventKind::kTest) continue;
    known.emplace_back(object::event_kind_name(kind));
    const bool usual = kind != EventKind::kOverwritten && kind != EventKind::kArchived;
    const bool named = std::find(names.begin(), names.end(), known.back()) != names.end();
    if (names.empty() ? usual : named) kinds.add(kind);
  }
  for (const json& name : names) {
    if (name.is_string() && std::ranges::count(known, name.get<std::string>()) != 0) continue;
    return bad_watch(fmt::format("the kinds of events are {}", fmt::join(known, ", ")));
  }
  return kinds;
}

Result<object::Subscription> watch_filter(const json& options) {
  object::Subscription filter;
  for (const auto& [name, value] : options.items()) {
    if (name == "bucket" || name == "events") continue;
    if (name != "prefix" && name != "suffix") {
      return bad_watch("a watch has a bucket, a prefix, a suffix and events");
    }
    std::string& part = name == "prefix" ? filter.prefix : filter.suffix;
    TRY_ASSIGN(part, codec::json_string(options, name.c_str()));
  }
  TRY_ASSIGN(filter.kinds, watched_kinds(options.value("events", json())));
  return filter;
}

json watched_event(const object::Event& event) {
  const object::ObjectInfo& info = event.object;
  return {
      {"time", codec::format_iso8601(std::chrono::floor<std::chrono::milliseconds>(event.time))},
      {"event", object::event_kind_name(event.kind)},
      {"bucket", event.bucket},
      {"key", info.key},
      {"version_id", event.versioned ? json(info.version_id) : json()},
      {"size", info.size_bytes},
      {"etag", info.etag},
      {"sequencer", fmt::format("{:018X}", event.sequencer)},
      {"api", event.cause.api},
      {"operation", event.cause.operation},
      {"request_id", event.cause.request_id},
      {"principal", event.cause.principal},
      {"address", event.cause.address}};
}

class Watches {
 public:
  Watches(events::Feed& feed, object::ObjectStore& store) : feed_(feed), store_(store) {}
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;
  ~Watches() {
    {
      const MutexLock lock(mutex_);
      ending_ = true;
    }
    ended_.notify_all();
    if (sweeper_.joinable()) sweeper_.join();
  }

  async::Task<gateway::ControlResponse> handle(std::string method, std::string path,
                                               std::string body) {
    const Result<json> reply = co_await carry_out(method, path, body);
    if (!reply.ok()) co_return gateway::control_error(reply.error());
    co_return gateway::ControlResponse{200, codec::dump_json(*reply)};
  }

 private:
  using Listener = std::unique_ptr<events::Listener>;
  struct IdleWatch {
    Listener listener;
    SteadyTime since;
  };

  async::Task<Result<json>> carry_out(const std::string& method, const std::string& path,
                                      const std::string& body) {
    const bool is_new = path == kWatchesPath;
    if (method != "POST" && (is_new || method != "DELETE")) {
      co_return Error(Code::kUnsupported,
                      path + (is_new ? " takes POST" : " takes POST and DELETE"));
    }
    if (is_new) co_return co_await begin(body);
    const std::string id = path.substr(std::string_view(kWatchesPath).size() + 1);
    CO_TRY_ASSIGN(Listener listener, take(id));
    if (method == "DELETE") co_return json::object();
    events::Listener& source = *listener;
    const Deadline end = Deadline::after(kWatchWait);
    CO_TRY_ASSIGN(const events::FeedBatch batch, co_await source.next(end));
    CO_TRY(keep(id, std::move(listener)));
    json reply;
    reply["events"] = json::array();
    for (const object::Event& event : batch.events) reply["events"].push_back(watched_event(event));
    reply["missed"] = batch.missed;
    co_return reply;
  }

  async::Task<Result<json>> begin(const std::string& body) {
    CO_TRY_ASSIGN(const json options, codec::parse_json(body, codec::kJsonRequestBytesMax));
    CO_TRY_ASSIGN(const std::string bucket, codec::json_string(options, "bucket"));
    CO_TRY_ASSIGN(object::Subscription filter, watch_filter(options));
    CO_TRY(co_await store_.bucket(bucket));
    CO_TRY_ASSIGN(Listener listener, feed_.listen(bucket, std::move(filter)));
    events::Listener& source = *listener;
    CO_TRY(co_await source.ready());
    const std::string id = fmt::format("{:016x}", SystemRandom().below(UINT64_MAX));
    CO_TRY(keep(id, std::move(listener)));
    json reply;
    reply["id"] = id;
    reply["all_servers"] = true;
    co_return reply;
  }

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
    if (!sweeper_.joinable()) {
      TRY_ASSIGN(sweeper_, start_thread("watching events", [this] { sweep(); }));
    }
    resting_[id] = {std::move(listener), std::chrono::steady_clock::now()};
    return {};
  }

  // Changes cost more while anybody listens, so a watch must not outlive its client for long.
  void sweep() {
    UniqueLock lock(mutex_);
    while (!ended_.wait_for(lock, kWatchIdleMax, [this]() REQUIRES(mutex_) { return ending_; })) {
      const SteadyTime limit = std::chrono::steady_clock::now() - kWatchIdleMax;
      std::erase_if(resting_, [limit](const auto& one) { return one.second.since < limit; });
    }
  }

  events::Feed& feed_;
  object::ObjectStore& store_;
  Mutex mutex_;
  std::map<std::string, IdleWatch> resting_ GUARDED_BY(mutex_);
  bool ending_ GUARDED_BY(mutex_) = false;
  std::condition_variable ended_;
  std::thread sweeper_ GUARDED_BY(mutex_);
};

}  // namespace

gateway::AsyncControlRoute watch_route(events::Feed& feed, object::ObjectStore& store) {
  return [watches = std::make_shared<Watches>(feed, store)](std::string method, std::string path,
                                                            std::string body) {
    return watches->handle(std::move(method), std::move(path), std::move(body));
  };
}

}  // namespace strata::notifications
