// Metrics shared by all vhost-user servers. Recording costs a few relaxed atomics; any thread.
#pragma once

#include "blockdev/device/protocol_metrics.h"

namespace strata::vhost_user {

struct Instruments : device::ProtocolMetrics {
  explicit Instruments(metrics::Registry& registry);

  metrics::Counter& resumed_requests;
  metrics::Counter& accepted;
  metrics::Counter& refused_sessions;
  metrics::Counter& broken_rings;
};

}  // namespace strata::vhost_user
