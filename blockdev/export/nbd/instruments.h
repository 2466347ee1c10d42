// The NBD server's metrics. Recording costs a few relaxed atomics; any thread.
#pragma once

#include "blockdev/device/protocol_metrics.h"

namespace strata::nbd {

struct Instruments : device::ProtocolMetrics {
  explicit Instruments(metrics::Registry& registry);

  metrics::Counter& accepted;
  metrics::Counter& refused_connections;
  metrics::Counter& tls_failed;
};

}  // namespace strata::nbd
