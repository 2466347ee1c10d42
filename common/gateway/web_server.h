// WebServer: one HTTP listener, whose requests pass the pipeline and are recorded.
#pragma once

#include <string>
#include <utility>

#include "common/gateway/pause_barrier.h"
#include "common/gateway/pipeline.h"
#include "common/gateway/traffic_recorder.h"
#include "common/net/http/server.h"
#include "common/runtime/async/loop_threads.h"

namespace strata::gateway {

class WebServer {
 public:
  struct Options {
    const tls::CurrentContext* tls = nullptr;  // null: plaintext
    bool allow_plaintext = false;              // TLS is optional
    Journal* journal = nullptr;                // null: requests are not journaled
    http::Site site{};
    PauseBarrier* barrier = nullptr;  // null: its requests are never held
    FaultInjector* rules = nullptr;   // null: no fault or profile reaches its requests
    Admit admit{};
    const Advisor* advisor = nullptr;  // null: errors stay as the API words them
  };

  // listener_name: such as "s3" or "admin". The admin, control and website listeners log at debug
  // level, so that they do not drown out API requests. The protocol, registry, loops and everything
  // `more` points to outlive this.
  WebServer(const std::string& listener_name, const async::LoopThreads& loops,
            async::Listener listener, Protocol& protocol, metrics::Registry& registry,
            http::ServerLimits limits, Options more)
      : traffic_(
            registry, listener_name,
            listener_name == "admin" || listener_name == "control" || listener_name == "website"
                ? log::Level::kDebug
                : log::Level::kInfo,
            more.journal),
        pipeline_(protocol, more.rules, std::move(more.admit), more.advisor),
        guarded_(more.barrier, pipeline_),
        server_(loops.all(), std::move(listener), guarded_.handler(), &traffic_, limits, more.tls,
                more.allow_plaintext, std::move(more.site)) {}

  WebServer(const std::string& listener_name, const async::LoopThreads& loops,
            async::Listener listener, Protocol& protocol, metrics::Registry& registry,
            http::ServerLimits limits)
      : WebServer(listener_name, loops, std::move(listener), protocol, registry, limits,
                  Options{}) {}

  void start() { server_.start(); }
  void stop(Deadline deadline) { server_.stop(deadline); }
  [[nodiscard]] uint16_t port() const noexcept { return server_.port(); }
  [[nodiscard]] int64_t connections() const noexcept { return traffic_.connections(); }

 private:
  TrafficRecorder traffic_;
  Pipeline pipeline_;
  PauseBarrier::GuardedHandler guarded_;
  http::Server server_;
};

}  // namespace strata::gateway
