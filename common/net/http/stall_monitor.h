// StallMonitor: closes stalled connections when other clients are waiting for their resources.
//
// Slow clients are normally tolerated. While a request waits for memory, requests whose clients
// have neither sent nor read for limits.stall_timeout are aborted, which frees their memory. While
// the server is at its connection limit, or any port of the process is short of descriptors,
// connections that have been idle for that long are closed.
//
// Thread rule: its shard's loop.
#pragma once

#include <cstdint>

#include "common/base/descriptor_shortage.h"
#include "common/net/http/shard.h"
#include "common/runtime/async/event_loop.h"

namespace strata::http {

class StallMonitor final : public async::Timer {
 public:
  explicit StallMonitor(Shard& shard) noexcept : shard_(shard) {}
  void start();
  void stop() noexcept;
  void expired() noexcept override;

 private:
  Shard& shard_;
  uint64_t shortage_reports_seen_ = descriptor_shortage_reports();
};

}  // namespace strata::http
