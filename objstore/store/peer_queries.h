// PeerQueries: best-effort queries to all processes that serve a store. Unlike Coordinator::call,
// it skips an unresponsive peer after a short wait and does not fence it, so correctness must not
// depend on the replies.
//
// Thread rule: any thread; ask() on an event loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/runtime/async/task.h"

namespace strata::store {

class PeerQueries {
 public:
  virtual ~PeerQueries() = default;
  // reply() sets this process's handler for a topic. It runs on a thread of the store and must not
  // block. An empty function removes it; the old handler may still be running afterwards.
  using Reply = std::function<std::string(const std::string& query)>;
  virtual void reply(std::string topic, Reply reply) = 0;
  // Returns the non-empty replies that arrived in time, including this process's own.
  [[nodiscard]] virtual async::Task<Result<std::vector<std::string>>> ask(std::string topic,
                                                                          std::string query) = 0;
};

}  // namespace strata::store
