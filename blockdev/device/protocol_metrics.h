// ProtocolMetrics: the request metrics that NBD, ublk and vhost-user have in common. Recording
// costs a few relaxed atomics; any thread.
#pragma once

#include <array>
#include <string>

#include "blockdev/device/block_device.h"
#include "common/base/metrics/metrics.h"

namespace strata::device {

struct ProtocolMetrics {
  struct PerOp {
    metrics::Counter* requests = nullptr;
    metrics::Counter* errors = nullptr;
    metrics::LatencyHistogram* seconds = nullptr;  // from a request's last byte to its reply
  };

  // `prefix` begins every name: "strata_nbd". The registry outlives this.
  ProtocolMetrics(metrics::Registry& registry, const std::string& prefix);
  [[nodiscard]] PerOp& of(Op op) noexcept { return ops[static_cast<size_t>(op)]; }
  [[nodiscard]] const PerOp& of(Op op) const noexcept { return ops[static_cast<size_t>(op)]; }

  std::array<PerOp, kOps> ops;
  metrics::Counter& refused_requests;
  metrics::Counter& read_bytes;
  metrics::Counter& written_bytes;
};

}  // namespace strata::device
