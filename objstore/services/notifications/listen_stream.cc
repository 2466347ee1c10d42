// Turns the live feed into lines of JSON, with keep-alive output.
#include "objstore/services/notifications/listen_stream.h"

#include <fmt/format.h>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "objstore/services/notifications/event_names.h"

namespace strata::notifications {
namespace {

// Keep-alive interval. A disconnected client is detected only by writing to it.
constexpr std::chrono::seconds kBlankPeriod{1};
constexpr uint64_t kPingSecondsMax = 60;

Error bad_listening(std::string text) {
  return {Code::kInvalidArgument, "InvalidArgument", std::move(text)};
}

Result<object::Subscription> listening_filter(const gateway::Parameters& query, bool with_calls) {
  object::Subscription filter{.format = object::PayloadFormat::kMinio,
                              .prefix = std::string(query.get("prefix")),
                              .suffix = std::string(query.get("suffix"))};
  if (std::max(filter.prefix.size(), filter.suffix.size()) > object::kKeyBytesMax) {
    return bad_listening("A prefix or a suffix has at most 1024 bytes.");
  }
  for (const auto& [name, value] : query.all()) {
    if (name != "events" || (with_calls && add_calls_named(value, filter))) continue;
    // Clients subscribe to read events by default, so ignore those instead of failing.
    if (is_unreported(value)) continue;
    const std::optional<object::EventKinds> kinds = kinds_named(value, filter.format);
    if (!kinds) return bad_listening("A specified event is not supported for notifications.");
    filter.kinds.bits |= kinds->bits;
  }
  if (filter.kinds.bits != 0) return filter;
  return Error(Code::kUnsupported, "NotImplemented",
               "None of these events is implemented: only changes of objects are reported.");
}

class ListenStream final : public async::ByteSource {
 public:
  ListenStream(std::unique_ptr<events::Listener> listener, std::string owner,
               std::optional<std::chrono::seconds> ping, Origin origin)
      : listener_(std::move(listener)),
        owner_(std::move(owner)),
        ping_(ping),
        origin_(std::move(origin)) {}

  async::Task<Result<Bytes>> next() override {
    piece_.clear();
    if (behind_) co_return Bytes();
    // The response head goes out with the first piece and tells the client that listening began.
    events::Listener& listener = *listener_;
    if (!std::exchange(begun_, true)) {
      CO_TRY(co_await listener.ready());
    } else {
      const Deadline end = Deadline::after(ping_.value_or(kBlankPeriod));
      const Result<events::FeedBatch> batch = co_await listener.next(end);
      if (!batch.ok()) co_return Bytes();
      take(*batch);
    }
    if (piece_.empty()) piece_ = ping_ ? "{\"Records\":null}\n" : " ";
    co_return as_bytes(piece_);
  }

 private:
  void take(const events::FeedBatch& batch) {
    for (const events::Event& event : batch.events) {
      // The bucket may have been deleted, and made again by somebody else.
      if (event.bucket_owner == owner_) piece_ += listen_line(event, origin_) + "\n";
    }
    behind_ = batch.missed > 0;
    if (!behind_) return;
    log::warning("events.listener", {{"note", fmt::format("a client that listens was too slow and "
                                                          "missed {} events; its answer ends",
                                                          batch.missed)}});
  }

  const std::unique_ptr<events::Listener> listener_;
  const std::string owner_;
  const std::optional<std::chrono::seconds> ping_;
  const Origin origin_;
  std::string piece_;
  bool begun_ = false;
  bool behind_ = false;
};

}  // namespace

Result<std::unique_ptr<async::ByteSource>> open_listen_stream(events::Feed& feed,
                                                              const object::BucketInfo& bucket,
                                                              const gateway::Parameters& query,
                                                              Origin origin, bool with_calls) {
  TRY_ASSIGN(object::Subscription filter, listening_filter(query, with_calls));
  std::optional<std::chrono::seconds> ping;
  if (query.has("ping")) {
    const uint64_t seconds = parse_u64(query.get("ping")).value_or(0);
    if (seconds == 0) return bad_listening("ping is a number of seconds, at least 1.");
    ping = std::chrono::seconds(std::min(seconds, kPingSecondsMax));
  }
  TRY_ASSIGN(auto listener, feed.listen(bucket.name, std::move(filter)));
  return std::unique_ptr<async::ByteSource>(
      std::make_unique<ListenStream>(std::move(listener), bucket.owner, ping, std::move(origin)));
}

}  // namespace strata::notifications
