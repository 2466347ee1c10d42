// Looks for addresses beyond loopback. A temporary server refuses Ceph anyway.
#include "strata/serve/isolated_options.h"

#include <fmt/format.h>

#include "common/net/http_client/http_client.h"
#include "strata/options/listener_table.h"

namespace strata::app {
namespace {

Error needs_outer_network(std::string_view option, std::string_view reason) {
  return {
      Code::kInvalidArgument,
      fmt::format("--isolate leaves only a loopback of its own, and {} {}: leave out one of them",
                  option, reason)};
}

// The message leaves the address out, as any part of it may be a secret.
Status check_isolated_url(std::string_view option, const std::string& url) {
  if (url.empty()) return {};
  TRY_ASSIGN(const http_client::Url parts, http_client::parse_url(url));
  const std::string host = ascii_lower(parts.host);
  Result<HostPort> address = parse_host_port(host);
  if (!address.ok()) address = parse_host_port(host + ":80");
  if (address.ok() && (address->is_loopback() || address->host.ends_with(".localhost"))) return {};
  return needs_outer_network(option, "names another host");
}

}  // namespace

Status check_isolated_options(const ServeOptions& options) {
  for (const ListenerSpec& listener : kListeners) {
    const std::optional<HostPort>& address = options.*listener.address;
    if (address && !address->is_loopback()) {
      return needs_outer_network(fmt::format("--{}", listener.name), "listens for other hosts");
    }
  }
  for (const auto& [listener, url] : options.public_urls) {
    TRY(check_isolated_url("--public-url", url));
  }
  for (const auto& [id, webhook] : options.webhooks) {
    TRY(check_isolated_url("--webhook " + id, webhook.url));
  }
  TRY(check_isolated_url("--sqs-endpoint", options.sqs_endpoint));
  return check_isolated_url("--pubsub-endpoint (or PUBSUB_EMULATOR_HOST)", options.pubsub_endpoint);
}

}  // namespace strata::app
