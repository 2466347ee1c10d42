// Keeps the stored webhooks in one metadata record, and tells peers when it changes.
#include "objstore/services/notifications/webhook_registry.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/log.h"
#include "common/runtime/records/race_retry.h"

namespace strata::notifications {
namespace {

constexpr const char* kWebhooksRecord = "webhooks";  // also the peers' topic

Result<StoredWebhooks> decode_webhooks(const std::optional<std::string>& record) {
  Result<StoredWebhooks> read =
      codec::decode_json<StoredWebhooks>(record.value_or("{}"), codec::kOwnJson);
  if (!read.ok()) return Error(Code::kCorrupt, "the stored webhooks cannot be read");
  return read;
}

Status check_stored(const std::string& id, const StoredWebhook& webhook,
                    const Webhooks& of_options) {
  if (!is_webhook_id(id) || !fits_in_a_header(webhook.token)) {
    return Error(
        Code::kInvalidArgument,
        "a webhook has an ID of letters, digits, '_', '-' and '.', and a token of printable ASCII");
  }
  if (webhook.enabled) TRY(http_client::parse_url(webhook.url));
  const auto fixed = of_options.find(id);
  if (fixed != of_options.end() && (!webhook.enabled || fixed->second.url != webhook.url ||
                                    fixed->second.token != webhook.token)) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("the server's options or variables set the webhook {}: change it there", id));
  }
  return {};
}

Result<std::string> edit_webhooks(const std::optional<std::string>& record,
                                  const WebhookRegistry::Edit& edit, const Webhooks& of_options) {
  TRY_ASSIGN(const StoredWebhooks before, decode_webhooks(record));
  StoredWebhooks after = before;
  TRY(edit(after));
  if (after.size() > before.size() && after.size() + of_options.size() > kWebhooksMax) {
    return Error(Code::kInvalidArgument, fmt::format("more than {} webhooks", kWebhooksMax));
  }
  for (const auto& [id, webhook] : after) {
    // One that an option has replaced since must not block changes of the others.
    if (!before.contains(id) || before.at(id) != webhook)
      TRY(check_stored(id, webhook, of_options));
  }
  return codec::encode_json(after);
}

}  // namespace

WebhookRegistry::WebhookRegistry(Deps deps) : deps_(deps), current_(deps.of_options) {
  deps_.peers.subscribe(kWebhooksRecord, [this](const std::string&) { return follow_peer(); });
}

WebhookRegistry::~WebhookRegistry() {
  deps_.peers.subscribe(kWebhooksRecord, nullptr);
}

void WebhookRegistry::publish(const StoredWebhooks& stored) {
  Webhooks next = deps_.of_options;
  for (const auto& [id, webhook] : stored) {
    if (webhook.enabled) next.emplace(id, Webhook{.url = webhook.url, .token = webhook.token});
  }
  const MutexLock lock(mutex_);
  current_.swap(next);
}

async::Task<Result<StoredWebhooks>> WebhookRegistry::load() {
  // An older read must not be published after a newer one.
  const async::KeyMutex::Guard alone = co_await loading_.lock(kWebhooksRecord);
  auto reading = deps_.objects.metadata_record(kWebhooksRecord);
  CO_TRY_ASSIGN(const std::optional<std::string> record, co_await std::move(reading));
  CO_TRY_ASSIGN(StoredWebhooks stored, decode_webhooks(record));
  publish(stored);
  co_return std::move(stored);
}

async::Task<void> WebhookRegistry::follow_peer() {
  const Result<StoredWebhooks> loaded = co_await load();
  if (!loaded.ok()) log::error("events.webhooks", {{"error", loaded.error().to_string()}});
}

async::Task<Status> WebhookRegistry::try_change(const Edit& edit) {
  const std::string name = kWebhooksRecord;
  CO_TRY_ASSIGN(std::optional<std::string> before, co_await deps_.objects.metadata_record(name));
  CO_TRY_ASSIGN(std::string after, edit_webhooks(before, edit, deps_.of_options));
  Status done =
      co_await deps_.objects.replace_metadata_record(name, std::move(before), std::move(after));
  co_return done;
}

async::Task<Status> WebhookRegistry::change(Edit edit) {
  const auto attempt = [this, &edit] { return try_change(edit); };
  CO_TRY(co_await records::retry_on_race(attempt));
  CO_TRY(co_await load());
  auto telling = deps_.peers.call(kWebhooksRecord, "");
  Status done = co_await std::move(telling);
  co_return done;
}

Result<std::shared_ptr<events::Target>> WebhookRegistry::find(std::string_view id) const {
  const MutexLock lock(mutex_);
  if (const auto found = current_.find(id); found != current_.end()) {
    return make_webhook_target(found->second, deps_.formats, deps_.http_client);
  }
  return Error(Code::kNotFound,
               fmt::format("the server has no webhook {0}: start it with --webhook {0}=URL", id));
}

std::vector<std::string> WebhookRegistry::ids() const {
  const MutexLock lock(mutex_);
  std::vector<std::string> all;
  all.reserve(current_.size());
  for (const auto& [id, webhook] : current_) all.push_back(id);
  return all;
}

}  // namespace strata::notifications
