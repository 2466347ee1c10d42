// ControlApi: the HTTP API on the control socket, by which commands manage the running server.
//
//   GET    /v1/status          the server, its drives, volumes and listeners
//   and what other files mount: control_volumes.h, control_workers.h, control_scrub.h ...
// A failure is {"error": {"code": "not_found", "message": "..."}}.
//
// Who may connect is decided by the socket's mode (0600): the user who runs the server.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "common/async/blocking_pool.h"
#include "common/front/control_route.h"
#include "common/front/dialect.h"
#include "common/front/journal_route.h"

namespace strata::roof {

using front::control_error;
using front::control_status;
using front::ControlAnswer;
using front::ControlRoute;

// A base handler that renders errors in this API's format. The console uses it too.
class ControlSteps : public front::Steps {
 public:
  using Steps::Steps;
  [[nodiscard]] front::WireError word(const Error& error) const override;
  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& told) const override;
};

// Thread rule: mounted before it serves; then as front::Dialect; `status` is called on a pool
// thread.
class ControlHandler final : public front::Dialect {
 public:
  // pool outlives the handler.
  ControlHandler(async::BlockingPool& pool, std::function<nlohmann::json()> status);

  // The route handles `prefix` and everything below it ("/v1/workers", "/v1/workers/scrub").
  void mount(std::string prefix, ControlRoute route);
  void mount_waiting(std::string prefix, front::WaitingRoute route);

  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;
  // Runs a request that the caller has already authorized. The body outlives the task.
  [[nodiscard]] front::AnswerTask call(std::string method, std::string path,
                                       async::ByteSource& body) const;

 private:
  // Blocks on files.
  [[nodiscard]] ControlAnswer answer(const std::string& method, const std::string& path,
                                     const std::string& body) const;

  async::BlockingPool& pool_;
  const std::function<nlohmann::json()> status_;
  std::vector<std::pair<std::string, ControlRoute>> routes_;  // fixed once it serves
  std::vector<std::pair<std::string, front::WaitingRoute>> waiting_routes_;
};

}  // namespace strata::roof
