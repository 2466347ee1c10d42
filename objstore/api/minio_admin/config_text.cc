// Reads and writes the settings of webhooks in MinIO's syntax.
#include "objstore/api/minio_admin/config_text.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "objstore/api/minio_admin/call.h"

namespace strata::minio_admin {
namespace {

using notifications::StoredWebhook;
using notifications::StoredWebhooks;

constexpr std::string_view kSubsystem = "notify_webhook";
constexpr const char* kUnnamedWebhook = "_";
constexpr size_t kQuotedNameBytesMax = 64;
constexpr std::string_view kConfigKeys =
    "enable endpoint auth_token queue_limit queue_dir client_cert client_key comment";

Error no_such_webhook() {
  return bad_request(code::kConfigError, "No webhook with this ID was set by mc admin config.");
}

Result<std::string> webhook_id_in(std::string_view name) {
  const std::string_view subsystem = take_until(name, ':');
  if (subsystem == kSubsystem) return std::string(name.empty() ? kUnnamedWebhook : name);
  return Error(
      Code::kUnsupported,
      fmt::format("Of MinIO's settings Strata has {}, not '{}'. See `strata serve --help`.",
                  kSubsystem, subsystem.substr(0, kQuotedNameBytesMax)));
}

// The shell has usually removed the quotes, so a value runs up to the next known key.
std::string_view take_config_value(std::string_view& line) {
  if (line.starts_with('"') || line.starts_with('\'')) {
    const char quote = line.front();
    line.remove_prefix(1);
    return take_until(line, quote);
  }
  const std::string_view whole = line;
  while (!line.empty()) {
    take_until(line, ' ');
    const std::string_view word = line.substr(0, line.find(' '));
    const size_t equals = word.find('=');
    if (equals != std::string_view::npos && has_word(kConfigKeys, word.substr(0, equals))) break;
  }
  return trim(whole.substr(0, whole.size() - line.size()));
}

Status set_config_key(std::string_view key, std::string_view value, StoredWebhook& webhook) {
  if (!has_word(kConfigKeys, key) || !codec::is_utf8(value)) {
    return bad_request(code::kConfigError,
                       fmt::format("Write KEY=VALUE in UTF-8, with these keys: {}.", kConfigKeys));
  }
  if (key == "endpoint") {
    webhook.url = value;
  } else if (key == "auth_token") {
    webhook.token = value;
  } else if (key == "enable") {
    const std::optional<bool> on = value.empty() ? false : parse_switch(value);
    if (!on) return bad_request(code::kConfigError, "enable must be on or off.");
    webhook.enabled = *on;
  } else if (value.empty()) {
    webhook.notes.erase(std::string(key));
  } else if (key.starts_with("client_")) {
    return Error(
        Code::kUnsupported,
        fmt::format("{} names a file of the server: use MINIO_NOTIFY_WEBHOOK_ variables.", key));
  } else {
    webhook.notes[std::string(key)] = value;
  }
  return {};
}

std::string config_line(const std::string& id, StoredWebhook webhook) {
  std::string line(kSubsystem);
  if (id != kUnnamedWebhook) line += ":" + id;
  if (!webhook.enabled) line += " enable=off";
  webhook.notes["endpoint"] = webhook.url;
  webhook.notes.emplace("queue_limit", "0");
  for (const std::string_view key : split(kConfigKeys, ' ')) {
    const std::string& value = webhook.notes[std::string(key)];
    if (key == "enable" || (key == "auth_token" && !webhook.token.empty()) ||
        (key == "comment" && value.empty())) {
      continue;
    }
    line +=
        fmt::format(" {0}={1}{2}{1}", key, value.find(' ') == std::string::npos ? "" : "\"", value);
  }
  return line + " \n";
}

std::vector<std::string_view> config_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::string_view line = trim_lines(take_until(text, '\n'));
    if (!line.empty() && !line.starts_with('#')) lines.push_back(line);
  }
  return lines;
}

}  // namespace

Status apply_config(std::string_view text, StoredWebhooks& webhooks) {
  for (std::string_view line : config_lines(text)) {
    TRY_ASSIGN(const std::string id, webhook_id_in(take_until(line, ' ')));
    StoredWebhook& webhook = webhooks[id];
    webhook.enabled = true;
    while (!line.empty()) {
      const std::string_view key = trim(take_until(line, '='));
      TRY(set_config_key(key, take_config_value(line), webhook));
    }
  }
  return {};
}

Status clear_config(std::string_view text, StoredWebhooks& webhooks) {
  for (std::string_view line : config_lines(text)) {
    TRY_ASSIGN(const std::string id, webhook_id_in(take_until(line, ' ')));
    if (!webhooks.contains(id)) {
      if (id == kUnnamedWebhook) continue;
      return no_such_webhook();
    }
    if (line.empty()) webhooks.erase(id);
    while (!line.empty()) TRY(set_config_key(take_until(line, ' '), "", webhooks[id]));
  }
  return {};
}

Result<std::string> render_config(std::string_view name, StoredWebhooks webhooks) {
  TRY_ASSIGN(const std::string wanted, webhook_id_in(name));
  webhooks.emplace(kUnnamedWebhook, StoredWebhook{.enabled = false});
  std::string text;
  for (const auto& [id, webhook] : webhooks) {
    if (name == kSubsystem || id == wanted) text += config_line(id, webhook);
  }
  if (text.empty()) return no_such_webhook();
  return text;
}

}  // namespace strata::minio_admin
