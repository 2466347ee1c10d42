// Listeners: the server's HTTP ports, each with its API, opened, started and stopped alike.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "common/gateway/port_offers.h"
#include "common/gateway/web_server.h"
#include "strata/options/options.h"

namespace strata::app {

// Thread rule: opened, started and stopped by one thread; asked from any thread in between.
class Listeners {
 public:
  struct Row {
    std::string api;                  // "s3": its name in the log, in metrics and in options
    std::optional<HostPort> address;  // absent: switched off
    gateway::Protocol* protocol = nullptr;
    // The listener is only a default: it is skipped if its port is taken, and yields the port to
    // another server that was configured for it.
    bool by_default = false;
    http::ServerLimits limits{};
    gateway::WebServer::Options more{};  // its site comes from the options
  };

  // All outlive this, as does what rows point at.
  Listeners(const ServeOptions& options, const async::LoopThreads& loops,
            metrics::Registry& registry)
      : options_(options), loops_(loops), registry_(registry) {}

  [[nodiscard]] Status open(Row row);
  void start();
  // All but the admin port, so that health and metrics respond while the others drain.
  void stop_apis(Deadline deadline);
  void stop_admin(Deadline deadline);

  // The API's bound address, with the actual port; absent if it does not listen.
  [[nodiscard]] std::optional<HostPort> address(std::string_view api) const;
  [[nodiscard]] int64_t connections() const noexcept;

 private:
  struct Open {
    std::string api;
    HostPort address;
    bool by_default = false;
    std::unique_ptr<gateway::WebServer> server;
    std::atomic<bool> given_up{false};
  };

  const ServeOptions& options_;
  const async::LoopThreads& loops_;
  metrics::Registry& registry_;
  std::list<Open> open_;
  std::unique_ptr<gateway::PortOffers> offers_;
};

}  // namespace strata::app
