// Parses the webhook configuration from options and MinIO's environment variables. Errors never
// include a URL or a token.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::notifications {

inline constexpr size_t kWebhooksMax = 100;

struct Webhook {
  std::string url{};
  std::string token{};
  std::string client_certificate{};  // files
  std::string client_key{};
};
using Webhooks = std::map<std::string, Webhook, std::less<>>;  // by id

// Up to 64 letters, digits, '_', '-' and '.'.
[[nodiscard]] bool is_webhook_id(std::string_view text) noexcept;
// Whether a token is printable ASCII.
[[nodiscard]] bool fits_in_a_header(std::string_view token);
// text: "ID=URL".
[[nodiscard]] Status add_webhook(Webhooks& into, std::string_view text);
// text: "ID=TOKEN" on each line, for webhooks that were added.
[[nodiscard]] Status add_webhook_tokens(Webhooks& into, std::string_view text);
// "URL" or "HOST:PORT" of a service, as a URL without a slash at its end.
[[nodiscard]] Result<std::string> service_url(std::string_view text);

struct MinioWebhooks {
  Webhooks webhooks;
  std::set<std::string> used;  // the variables that they come from
};
// The webhooks that MINIO_NOTIFY_WEBHOOK_ENABLE[_ID] enables and that have a valid address.
[[nodiscard]] MinioWebhooks minio_webhooks(
    const std::map<std::string, std::string, std::less<>>& variables);

}  // namespace strata::notifications
