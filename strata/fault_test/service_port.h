// A free TCP port for a service, which no other job of any fault test gets meanwhile.
#pragma once

#include <cstdint>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::app {

struct ServicePort {
  uint16_t number = 0;
  UniqueFd claim{};
};

[[nodiscard]] Result<ServicePort> claim_service_port();

}  // namespace strata::app
