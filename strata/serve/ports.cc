// Probes each configured address, and reports all conflicts together.
#include "strata/serve/ports.h"

#include <fmt/format.h>

#include <array>

#include "common/gateway/port_offers.h"
#include "common/runtime/async/socket.h"

namespace strata::app {

Status check_ports(const ServeOptions& options) {
  const std::array<std::pair<std::optional<HostPort>, std::string_view>, 7> listeners = {{
      {options.s3, "s3"},
      {options.website, "website"},
      {options.admin, "admin"},
      {options.nbd, "nbd"},
      // These APIs' default ports are not checked: a conflict there does not stop the start.
      {options.gcs_given ? options.gcs : std::nullopt, "gcs"},
      {options.azure_given ? options.azure : std::nullopt, "azure"},
      {options.gce_given ? options.gce : std::nullopt, "gce"},
  }};
  std::vector<async::Listener> free;  // kept until the end: two options may name one address
  std::vector<std::pair<Error, std::string_view>> taken;
  std::vector<uint16_t> offered;
  for (const auto& [address, option] : listeners) {
    if (!address) continue;
    Result<async::Listener> listener = async::Listener::tcp(*address);
    if (listener.ok()) {
      free.push_back(std::move(*listener));
    } else if (gateway::is_offered(address->port)) {
      offered.push_back(address->port);
    } else {
      taken.emplace_back(listener.error(), option);
    }
  }
  if (taken.empty()) {
    for (const uint16_t port : offered) gateway::take_offered(port);
    return {};
  }
  if (taken.size() == 1) return listen_error(taken.front().first, taken.front().second);
  std::string all;
  std::string names;
  for (const auto& [error, option] : taken) {
    all += (all.empty() ? "" : "; ") + error.message;
    names += fmt::format("{}--{} HOST:PORT", names.empty() ? "" : ", ", option);
  }
  return Error(
      taken.front().first.code, taken.front().first.reason,
      fmt::format("{}. Stop what listens there, or name other addresses with {}", all, names));
}

}  // namespace strata::app
