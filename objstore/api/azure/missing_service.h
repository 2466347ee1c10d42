// MissingService: the port of an Azure Storage service that this server lacks. Launchers of Azurite
// wait for these ports. Every request gets an error that clients do not retry.
#pragma once

#include <cstdint>
#include <memory>

#include "common/gateway/protocol.h"
#include "common/runtime/io/clock.h"

namespace strata::azure {

// Thread rule: as gateway::Protocol.
class MissingService final : public gateway::Protocol {
 public:
  enum class Kind : uint8_t { kQueue, kTable };

  // clock outlives this.
  MissingService(Kind kind, const io::Clock& clock) : kind_(kind), clock_(clock) {}

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  const Kind kind_;
  const io::Clock& clock_;
};

}  // namespace strata::azure
