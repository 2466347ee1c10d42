// StallWatch: keeps a few clients that stand still from keeping others out.
//
// Usually a client may take its time. While somebody waits for memory, a request whose client has
// neither sent nor read anything for limits.short_patience is broken off, with the memory that it
// holds. While the server has as many connections as it takes, or a connection to any port of the
// process waits for a descriptor, those that have been idle for as long are closed.
//
// Thread rule: its shard's loop.
#pragma once

#include <cstdint>

#include "common/async/event_loop.h"
#include "common/base/descriptor_shortage.h"
#include "common/http/shard.h"

namespace strata::http {

class StallWatch final : public async::Timer {
 public:
  explicit StallWatch(Shard& shard) noexcept : shard_(shard) {}
  void start();
  void stop() noexcept;
  void expired() noexcept override;

 private:
  Shard& shard_;
  uint64_t shortage_reports_seen_ = descriptor_shortage_reports();
};

}  // namespace strata::http
