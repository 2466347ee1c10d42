// Binds the HTTP ports, and yields default ports to other servers.
#include "strata/serve/listeners.h"

#include <fmt/format.h>

#include "common/base/log.h"

namespace strata::app {
namespace {

// The drain time for a port that is yielded to another server.
constexpr std::chrono::seconds kGiveUpTime{3};

void log_off(const std::string& api, std::string_view why) {
  // "azure_queue" has no option but Azurite's --queuePort.
  const std::string option = api.starts_with("azure_")
                                 ? fmt::format("--{}Port PORT", api.substr(api.find('_') + 1))
                                 : fmt::format("--{} HOST:PORT", api);
  log::info(api + ".off", {{"why", why}, {"choose", option}});
}

}  // namespace

Status Listeners::open(Row row) {
  if (!row.address || row.protocol == nullptr) return {};
  Result<async::Listener> listener = async::Listener::tcp(*row.address);
  if (!listener.ok() && row.by_default) {
    log_off(row.api, listener.error().message);
    return {};
  }
  const std::string option = row.api.substr(0, row.api.find('_'));  // "gcs" of "gcs_plain"
  if (!listener.ok()) return listen_error(listener.error(), option);
  row.more.site = {options_.trusted_proxies, options_.public_url(option)};
  auto server = std::make_unique<gateway::WebServer>(
      row.api, loops_, std::move(*listener), *row.protocol, registry_, row.limits, row.more);
  const HostPort address{row.address->host, server->port()};
  Open& made = open_.emplace_back();
  made.api = row.api;
  made.address = address;
  made.by_default = row.by_default;
  made.server = std::move(server);
  return {};
}

void Listeners::start() {
  std::vector<gateway::PortOffers::Offer> offers;
  for (Open& one : open_) {
    one.server->start();
    if (!one.by_default) continue;
    offers.push_back({one.address.port, [&one] {
                        one.given_up.store(true, std::memory_order_relaxed);
                        log_off(one.api, fmt::format("another server was asked to listen on {}",
                                                     one.address.to_string()));
                        one.server->stop(Deadline::after(kGiveUpTime));
                      }});
  }
  offers_ = gateway::PortOffers::make(offers);
}

void Listeners::stop_apis(Deadline deadline) {
  offers_.reset();
  for (Open& one : open_) {
    if (one.api != "admin") one.server->stop(deadline);
  }
}

void Listeners::stop_admin(Deadline deadline) {
  for (Open& one : open_) {
    if (one.api == "admin") one.server->stop(deadline);
  }
}

std::optional<HostPort> Listeners::address(std::string_view api) const {
  for (const Open& one : open_) {
    if (one.api == api && !one.given_up.load(std::memory_order_relaxed)) return one.address;
  }
  return std::nullopt;
}

int64_t Listeners::connections() const noexcept {
  int64_t all = 0;
  for (const Open& one : open_) all += one.server->connections();
  return all;
}

}  // namespace strata::app
