// Probes each configured address, and reports all conflicts together.
#include "strata/serve/ports.h"

#include <fmt/format.h>

#include "common/gateway/port_offers.h"
#include "common/runtime/async/socket.h"
#include "strata/options/listener_table.h"

namespace strata::app {
namespace {

bool overlap(const HostPort& one, const HostPort& other) {
  const auto is_any = [](const HostPort& address) {
    return address.host == "0.0.0.0" || address.host == "::";
  };
  return one.port != 0 && one.port == other.port &&
         (one.host == other.host || is_any(one) || is_any(other));
}

// For a listener that could not bind. bound: those of this server that could.
Status check_own_clash(const ServeOptions& options, const ListenerSpec& failed,
                       const std::vector<const ListenerSpec*>& bound) {
  const std::optional<HostPort>& wanted = options.*failed.address;
  for (const ListenerSpec* earlier : bound) {
    const std::optional<HostPort>& held = options.*earlier->address;
    if (!wanted || !held || !overlap(*wanted, *held)) continue;
    return blame_option(Error(Code::kInvalidArgument,
                              fmt::format("--{} and --{} both have the port {}; give one of them "
                                          "another, or 'off'",
                                          earlier->name, failed.name, wanted->port)));
  }
  return {};
}

}  // namespace

Status check_ports(const ServeOptions& options) {
  std::vector<async::Listener> free;  // kept until the end: two options may name one address
  std::vector<const ListenerSpec*> bound;
  std::vector<std::pair<Error, std::string_view>> taken;
  std::vector<uint16_t> offered;
  for (const ListenerSpec& spec : kListeners) {
    const std::optional<HostPort>& address = options.*spec.address;
    // A conflict on a port that nobody asked for does not stop the start.
    if (!address || spec.by_default(options)) continue;
    if (spec.address == &ServeOptions::admin && options.admin_optional) continue;
    if (spec.address == &ServeOptions::nbd && options.nbd_optional) continue;
    Result<async::Listener> listener = async::Listener::tcp(*address);
    if (listener.ok()) {
      free.push_back(std::move(*listener));
      bound.push_back(&spec);
      continue;
    }
    TRY(check_own_clash(options, spec, bound));
    if (gateway::is_offered(address->port)) {
      offered.push_back(address->port);
    } else {
      taken.emplace_back(listener.error(), spec.name);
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
