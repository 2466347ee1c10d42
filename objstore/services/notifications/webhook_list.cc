// Validates webhook ids, URLs and tokens, and reads MINIO_NOTIFY_WEBHOOK_* variables.
#include "objstore/services/notifications/webhook_list.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/net/http_client/http_client.h"

namespace strata::notifications {
namespace {

constexpr size_t kWebhookIdBytesMax = 64;
constexpr std::string_view kMinioWebhook = "MINIO_NOTIFY_WEBHOOK_";
constexpr std::string_view kMinioEnable = "MINIO_NOTIFY_WEBHOOK_ENABLE";

constexpr std::pair<std::string_view, std::string Webhook::*> kMinioSettings[] = {
    {"ENDPOINT", &Webhook::url},
    {"AUTH_TOKEN", &Webhook::token},
    {"CLIENT_CERT", &Webhook::client_certificate},
    {"CLIENT_KEY", &Webhook::client_key}};

Result<std::pair<std::string, std::string>> split_at_id(std::string_view text,
                                                        std::string_view what) {
  const size_t equals = text.find('=');
  if (equals == std::string_view::npos || !is_webhook_id(text.substr(0, equals))) {
    return Error(Code::kInvalidArgument,
                 fmt::format("write ID={}, with an ID of letters, digits, '_', '-' and '.'", what));
  }
  return std::pair(std::string(text.substr(0, equals)), std::string(text.substr(equals + 1)));
}

}  // namespace

bool fits_in_a_header(std::string_view token) {
  return std::ranges::all_of(token, [](char c) { return c >= ' ' && c <= '~'; });
}

bool is_webhook_id(std::string_view text) noexcept {
  return !text.empty() && text.size() <= kWebhookIdBytesMax && is_alphanumeric_or(text, "_-.");
}

Status add_webhook(Webhooks& into, std::string_view text) {
  TRY_ASSIGN(const auto named, split_at_id(text, "URL"));
  const Result<http_client::Url> url = http_client::parse_url(named.second);
  if (!url.ok()) return url.error().with_context(named.first);
  if (into.size() == kWebhooksMax) {
    return Error(Code::kInvalidArgument, fmt::format("more than {} webhooks", kWebhooksMax));
  }
  if (into.emplace(named.first, Webhook{.url = named.second}).second) return {};
  return Error(Code::kInvalidArgument, "two webhooks are called " + named.first);
}

Status add_webhook_tokens(Webhooks& into, std::string_view text) {
  while (!text.empty()) {
    const std::string_view line = trim_lines(take_until(text, '\n'));
    if (line.empty()) continue;
    TRY_ASSIGN(const auto named, split_at_id(line, "TOKEN"));
    const auto webhook = into.find(named.first);
    // Do not echo the id: the text before '=' may be a base64 token.
    if (webhook == into.end() || !fits_in_a_header(named.second)) {
      return Error(Code::kInvalidArgument,
                   "write ID=TOKEN, with the ID of a --webhook and a token of printable ASCII");
    }
    webhook->second.token = named.second;
  }
  return {};
}

Result<std::string> service_url(std::string_view text) {
  std::string url(text);
  if (url.find("://") == std::string::npos) url.insert(0, "http://");
  TRY_ASSIGN(const http_client::Url parts, http_client::parse_url(url));
  if (url.find_first_of("?#@") != std::string::npos) {
    return Error(Code::kInvalidArgument, "the address of a service has no user, query or fragment");
  }
  url = (parts.tls ? "https://" : "http://") + parts.host + parts.path;
  while (url.ends_with('/')) url.pop_back();
  return url;
}

MinioWebhooks minio_webhooks(const std::map<std::string, std::string, std::less<>>& variables) {
  MinioWebhooks found;
  for (const auto& [name, value] : variables) {
    if (!name.starts_with(kMinioEnable) || parse_switch(value) != true) continue;
    const std::string ending = name.substr(kMinioEnable.size());
    if (!ending.empty() && ending.front() != '_') continue;
    const std::string id = ending.empty() ? "_" : ending.substr(1);
    Webhook webhook;
    std::set<std::string> used = {name};
    for (const auto& [setting, member] : kMinioSettings) {
      const auto given = variables.find(fmt::format("{}{}{}", kMinioWebhook, setting, ending));
      if (given == variables.end()) continue;
      webhook.*member = trim(given->second);
      used.insert(given->first);
    }
    // Without libcurl the webhook is kept, and its deliveries report that.
    const Result<http_client::Url> url = http_client::parse_url(webhook.url);
    const bool malformed = !url.ok() && url.error().code == Code::kInvalidArgument;
    if (!is_webhook_id(id) || malformed || !fits_in_a_header(webhook.token) ||
        found.webhooks.size() == kWebhooksMax) {
      continue;
    }
    found.webhooks.emplace(id, std::move(webhook));
    found.used.merge(used);
  }
  return found;
}

}  // namespace strata::notifications
