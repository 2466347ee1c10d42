// One HTTP listener with its handler's traffic counted: S3, admin or control.
#pragma once

#include <memory>
#include <string>

#include "common/async/loop_threads.h"
#include "common/front/traffic.h"
#include "common/http/server.h"

namespace strata::front {

class WebServer {
 public:
  // wire: "s3", "gcs", "azure", "gce", "admin" or "control"; what watches and controls the server
  // would drown out its users in the log, so only their requests are logged as news. Handler,
  // registry, loops and what `more` names outlive this.
  struct More {
    const tls::CurrentContext* tls = nullptr;  // null: in the clear
    bool clear_too = false;                    // clients may do without TLS
    RecentRequests* recent = nullptr;          // where requests are kept to be looked at
  };
  WebServer(const std::string& wire, const async::LoopThreads& loops, async::Listener listener,
            http::Handler& handler, metrics::Registry& registry, http::ServerLimits limits,
            More more)
      : traffic_(registry, wire,
                 wire == "admin" || wire == "control" || wire == "website" ? log::Level::kDebug
                                                                           : log::Level::kInfo,
                 more.recent),
        server_(loops.all(), std::move(listener), handler, &traffic_, limits, more.tls,
                more.clear_too) {}
  WebServer(const std::string& wire, const async::LoopThreads& loops, async::Listener listener,
            http::Handler& handler, metrics::Registry& registry, http::ServerLimits limits)
      : WebServer(wire, loops, std::move(listener), handler, registry, limits, More{}) {}

  void start() { server_.start(); }
  void stop(Deadline deadline) { server_.stop(deadline); }
  [[nodiscard]] uint16_t port() const noexcept { return server_.port(); }
  [[nodiscard]] int64_t connections() const noexcept { return traffic_.connections(); }

 private:
  Traffic traffic_;
  http::Server server_;
};

}  // namespace strata::front
