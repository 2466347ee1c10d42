#include "common/http/stall_watch.h"

#include <algorithm>

#include "common/base/log.h"
#include "common/http/connection.h"

namespace strata::http {
namespace {

// How often it looks, for each time that a client may stand still.
constexpr int kLooksPerPatience = 5;

}  // namespace

void StallWatch::start() {
  const Duration patience = shard_.common.limits.short_patience;
  shard_.loop.set_timer(*this, Deadline::after(patience / kLooksPerPatience));
}

void StallWatch::stop() noexcept {
  shard_.loop.clear_timer(*this);
}

void StallWatch::expired() noexcept {
  shard_.thread.check();
  const ServerCommon& common = shard_.common;
  const bool is_short = common.limits.memory != nullptr && common.limits.memory->is_short();
  const bool is_full =
      common.connections.load(std::memory_order_relaxed) >= common.limits.connections_max;
  const SteadyTime now = std::chrono::steady_clock::now();
  if (is_short) shard_.blocks.trim();
  size_t ended = 0;
  for (Connection* connection : shard_.connections) {
    if (connection->idle()) {
      if (!is_full || !connection->rests(now)) continue;
      connection->break_off();
    } else {
      if (!is_short || !connection->stands_still(now)) continue;
      connection->abandon();
    }
    ++ended;
  }
  if (ended > 0) {
    log::warning("http.stalled_clients",
                 {{"closed", ended},
                  {"reason", is_short ? "others wait for memory" : "the server is full"}});
  }
  start();
}

}  // namespace strata::http
