// Neighbours: questions to all processes that serve a store, on which nothing depends. Unlike with
// Gateways::call, who is silent is left out after a short wait, and is not cut off.
//
// Thread rule: any thread; ask() on an event loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/async/task.h"
#include "common/base/result.h"

namespace strata::replica {

class Neighbours {
 public:
  virtual ~Neighbours() = default;
  // What this process says to a question. It runs on a thread of the store's and must not wait.
  // An empty function takes it back; the one before may still be running then.
  using Reply = std::function<std::string(const std::string& question)>;
  virtual void reply(std::string topic, Reply reply) = 0;
  // The replies that came in time and are not empty, that of this process too.
  [[nodiscard]] virtual async::Task<Result<std::vector<std::string>>> ask(std::string topic,
                                                                          std::string question) = 0;
};

}  // namespace strata::replica
