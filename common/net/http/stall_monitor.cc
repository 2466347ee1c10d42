// Periodically scans a shard for stalled and idle connections.
#include "common/net/http/stall_monitor.h"

#include <string_view>
#include <utility>

#include "common/base/log.h"
#include "common/net/http/connection.h"

namespace strata::http {
namespace {

// Checks per stall timeout.
constexpr int kChecksPerTimeout = 5;

void log_closed_clients(size_t count, std::string_view reason) {
  if (count > 0) log::warning("http.stalled_clients", {{"closed", count}, {"reason", reason}});
}

}  // namespace

void StallMonitor::start() {
  const Duration timeout = shard_.common.limits.stall_timeout;
  shard_.loop.set_timer(*this, Deadline::after(timeout / kChecksPerTimeout));
}

void StallMonitor::stop() noexcept {
  shard_.loop.clear_timer(*this);
}

void StallMonitor::expired() noexcept {
  shard_.thread.check();
  const ServerCommon& common = shard_.common;
  const bool is_short = common.limits.memory != nullptr && common.limits.memory->is_short();
  const bool is_full =
      common.connections.load(std::memory_order_relaxed) >= common.limits.connections_max;
  const uint64_t reports = descriptor_shortage_reports();
  const bool lacks_descriptors = std::exchange(shortage_reports_seen_, reports) != reports;
  const SteadyTime now = std::chrono::steady_clock::now();
  if (is_short) shard_.blocks.trim();
  size_t idle = 0;
  size_t stalled = 0;
  for (Connection* connection : shard_.connections) {
    if (connection->idle()) {
      if (!(is_full || lacks_descriptors) || !connection->idle_too_long(now)) continue;
      connection->break_off();
      ++idle;
    } else if (is_short && connection->is_stalled(now)) {
      connection->abandon();
      ++stalled;
    }
  }
  log_closed_clients(idle, is_full ? "the server is full" : "others wait for file descriptors");
  log_closed_clients(stalled, "others wait for memory");
  start();
}

}  // namespace strata::http
