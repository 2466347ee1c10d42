// ControlApi: the HTTP API on the control socket, by which commands manage the running server.
//
// strata/routes declares its routes.
// A failure is {"error": {"code": "not_found", "message": "..."}}.
//
// Who may connect is decided by the socket's mode (0600): the user who runs the server.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "common/gateway/control_route.h"
#include "common/gateway/journal_route.h"
#include "common/gateway/protocol.h"
#include "common/gateway/router.h"
#include "common/runtime/async/blocking_pool.h"

namespace strata::app {

using gateway::control_error;
using gateway::control_status;
using gateway::ControlResponse;
using gateway::ControlRoute;

// A base handler that renders errors in this API's format. The console uses it too.
class ControlApiHandler : public gateway::Handler {
 public:
  using Handler::Handler;
  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override;
  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& headers) const override;
};

// Thread rule: mounted before it serves; then as gateway::Protocol.
class ControlApi final : public gateway::Protocol {
 public:
  // pool outlives the handler.
  explicit ControlApi(async::BlockingPool& pool) : pool_(pool) {}

  [[nodiscard]] gateway::Router& router() noexcept { return router_; }

  // The route handles `prefix` and everything below it ("/v1/workers", "/v1/workers/scrub").
  void mount(std::string prefix, ControlRoute route);
  void mount_waiting(std::string prefix, gateway::AsyncControlRoute route);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;
  // Runs a request that the caller has already authorized. The body outlives the task.
  [[nodiscard]] gateway::ResponseTask call(gateway::Channel channel, std::string method,
                                           std::string path, async::ByteSource& body) const;

 private:
  async::BlockingPool& pool_;
  gateway::Router router_{pool_};
  std::vector<std::pair<std::string, ControlRoute>> routes_;  // fixed once it serves
  std::vector<std::pair<std::string, gateway::AsyncControlRoute>> waiting_routes_;
};

}  // namespace strata::app
