// Posts events to a webhook, one request at a time.
#include "objstore/services/notifications/webhook_target.h"

#include "common/base/deadline.h"

namespace strata::notifications {
namespace {

// Time limit per batch. A slow webhook's progress is then stored, so that a crash repeats little.
constexpr std::chrono::seconds kWebhookTimeSlice{1};

void record_failure(const Error& error, events::Delivered& done) {
  // The two codes: no request can be made of this event.
  if (error.reason == http_client::kReasonRejected || error.code == Code::kUnsupported ||
      error.code == Code::kInvalidArgument) {
    done.refuse_next(error);
    return;
  }
  done.failure = error;
  if (error.reason == http_client::kReasonUnserved) done.blame = events::Blame::kUnknown;
}

class WebhookTarget final : public events::Target {
 public:
  WebhookTarget(Webhook webhook, const events::Formats& formats,
                http_client::HttpClient& http_client)
      : webhook_(std::move(webhook)), formats_(formats), http_client_(http_client) {}

  async::Task<events::Delivered> deliver(std::span<const events::Notice> notices) override {
    const Deadline end = Deadline::after(kWebhookTimeSlice);
    events::Delivered done;
    cancelled_ = false;
    for (const events::Notice& notice : notices) {
      const Status sent = co_await send(notice);
      if (!sent.ok()) {
        record_failure(sent.error(), done);
        break;
      }
      ++done.taken;
      if (end.passed(std::chrono::steady_clock::now())) break;
    }
    co_return done;
  }

  void interrupt() override { http_client_.cancel(cancelled_); }

 private:
  async::Task<Status> send(const events::Notice& notice) {
    CO_TRY_ASSIGN(events::Payload payload, formats_.render(notice));
    http_client::Request request{.url = webhook_.url,
                                 .headers = std::move(payload.attributes),
                                 .body = std::move(payload.body),
                                 .client_certificate = webhook_.client_certificate,
                                 .client_key = webhook_.client_key,
                                 .cancelled = &cancelled_};
    request.headers.emplace_back("Content-Type", "application/json");
    request.headers.emplace_back("User-Agent", "Strata");
    if (!webhook_.token.empty()) {
      // As MinIO: a token of two words names its own scheme.
      const bool has_scheme = webhook_.token.find(' ') != std::string::npos;
      request.headers.emplace_back("Authorization", (has_scheme ? "" : "Bearer ") + webhook_.token);
    }
    Status sent = co_await http_client_.deliver(std::move(request));
    co_return sent;
  }

  const Webhook webhook_;
  const events::Formats& formats_;
  http_client::HttpClient& http_client_;
  std::atomic<bool> cancelled_{false};
};

}  // namespace

std::shared_ptr<events::Target> make_webhook_target(Webhook webhook, const events::Formats& formats,
                                                    http_client::HttpClient& http_client) {
  return std::make_shared<WebhookTarget>(std::move(webhook), formats, http_client);
}

}  // namespace strata::notifications
