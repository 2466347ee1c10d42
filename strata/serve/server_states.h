// ServerStates: saves and restores all that a reset erases, under a reset's guards.
// docs/internals/saved-states.md has the design.
#pragma once

#include <string>

#include "common/gateway/router.h"
#include "strata/routes/states.h"
#include "strata/serve/server_reset.h"

namespace strata::app {

struct CheckedAttachment;

// Thread rule: the thread that starts the server.
class ServerStates {
 public:
  // All outlive the last call of a route.
  ServerStates(Services& services, ServerReset& reset, events::Dispatcher& dispatcher)
      : runtime_(services.runtime), services_(services), reset_(reset), dispatcher_(dispatcher) {}

  void add_routes(gateway::Router& router);
  // At the start: finishes a restore that was interrupted. False if there is none, or if it fails;
  // ServerReset::set_up() then resets the server.
  [[nodiscard]] bool finish_restore();

 private:
  using Task = ServerReset::Task;
  using Posts = queues::Service::Posts;
  using Action = Status (ServerStates::*)(const routes::StateRequest&);

  // Runs save() or restore() under the guards, and describes the state.
  [[nodiscard]] Result<routes::SavedState> run(Action action, const routes::StateRequest& request,
                                               gateway::Channel channel);
  [[nodiscard]] Result<routes::SavedStateList> list();
  [[nodiscard]] Status remove(const std::string& name);
  [[nodiscard]] Status without_background_work(Posts posts, const Task& task);

  [[nodiscard]] Status save(const routes::StateRequest& request);
  [[nodiscard]] Status wait_until_settled();
  [[nodiscard]] Status save_without_requests(const std::string& name);

  [[nodiscard]] Status restore(const routes::StateRequest& request);
  // All of a restore that may refuse for the state's sake. It changes nothing.
  [[nodiscard]] Result<CheckedAttachment> prepare(const std::string& name);
  [[nodiscard]] Status replace_data(const std::string& name, const CheckedAttachment& attachment);

  Runtime& runtime_;
  Services& services_;
  ServerReset& reset_;
  events::Dispatcher& dispatcher_;
};

}  // namespace strata::app
