// A Router whose routes a test calls without a socket.
#pragma once

#include "common/gateway/router.h"
#include "common/runtime/async/loop_threads.h"

namespace strata::tests {

struct ControlRouter {
  gateway::ControlResponse operator()(const std::string& method, const std::string& path,
                                      const std::string& body) const {
    return loops->run(router.run({method, path, body, gateway::Channel::kConsole}));
  }

  std::unique_ptr<async::LoopThreads> loops = *async::LoopThreads::start(1);
  async::BlockingPool pool{"test", 1};
  gateway::Router router{pool};
};

}  // namespace strata::tests
