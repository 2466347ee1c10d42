// WebServer: one HTTP listener, whose requests pass the pipeline and are recorded.
#pragma once

#include <string>
#include <utility>

#include "common/async/loop_threads.h"
#include "common/front/gate.h"
#include "common/front/pipeline.h"
#include "common/front/traffic.h"
#include "common/http/server.h"

namespace strata::front {

class WebServer {
 public:
  struct More {
    const tls::CurrentContext* tls = nullptr;  // null: plaintext
    bool clear_too = false;                    // TLS is optional
    Journal* journal = nullptr;                // null: requests are not journaled
    http::Site site{};
    Gate* gate = nullptr;    // null: its requests are never held
    Rules* rules = nullptr;  // null: no fault or profile reaches its requests
    Admit admit{};
  };

  // listener_name: such as "s3" or "admin". The admin, control and website listeners log at debug
  // level, so that they do not drown out API requests. The protocol, registry, loops and everything
  // `options` points to outlive this.
  WebServer(const std::string& wire, const async::LoopThreads& loops, async::Listener listener,
            Dialect& dialect, metrics::Registry& registry, http::ServerLimits limits, More more)
      : traffic_(registry, wire,
                 wire == "admin" || wire == "control" || wire == "website" ? log::Level::kDebug
                                                                           : log::Level::kInfo,
                 more.journal),
        pipeline_(dialect, more.rules, std::move(more.admit)),
        entrance_(more.gate, pipeline_),
        server_(loops.all(), std::move(listener), entrance_.handler(), &traffic_, limits, more.tls,
                more.clear_too, std::move(more.site)) {}

  WebServer(const std::string& wire, const async::LoopThreads& loops, async::Listener listener,
            Dialect& dialect, metrics::Registry& registry, http::ServerLimits limits)
      : WebServer(wire, loops, std::move(listener), dialect, registry, limits, More{}) {}

  void start() { server_.start(); }
  void stop(Deadline deadline) { server_.stop(deadline); }
  [[nodiscard]] uint16_t port() const noexcept { return server_.port(); }
  [[nodiscard]] int64_t connections() const noexcept { return traffic_.connections(); }

 private:
  Traffic traffic_;
  Pipeline pipeline_;
  Gate::Entrance entrance_;
  http::Server server_;
};

}  // namespace strata::front
