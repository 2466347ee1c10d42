// ControlApi: the HTTP API on the control socket, by which commands manage the running server.
//
// strata/routes declares its routes.
// A failure is {"error": {"code": "not_found", "message": "..."}}.
//
// Who may connect is decided by the socket's mode (0600): the user who runs the server.
#pragma once

#include <string>

#include "common/gateway/control_response.h"
#include "common/gateway/protocol.h"
#include "common/gateway/router.h"
#include "common/runtime/async/blocking_pool.h"

namespace strata::app {

using gateway::control_error;
using gateway::control_status;
using gateway::ControlResponse;

// A base handler that renders errors in this API's format. The console uses it too.
class ControlApiHandler : public gateway::Handler {
 public:
  using Handler::Handler;
  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override;
  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& headers) const override;
};

// Thread rule: routes are added before it serves; then as gateway::Protocol.
class ControlApi final : public gateway::Protocol {
 public:
  // pool outlives the handler.
  explicit ControlApi(async::BlockingPool& pool) : router_(pool) {}

  [[nodiscard]] gateway::Router& router() noexcept { return router_; }

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;
  // Runs a request that the caller has already authorized. The body outlives the task.
  [[nodiscard]] gateway::ResponseTask call(gateway::Channel channel, std::string method,
                                           std::string path, async::ByteSource& body) const;

 private:
  gateway::Router router_;
};

}  // namespace strata::app
