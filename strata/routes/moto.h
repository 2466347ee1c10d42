// The control API's route by which the Python package sets up the server behind mock_aws.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/gateway/route.h"

namespace strata::app::routes {

// The first three members are those of moto_mode::Settings. A reset keeps all.
struct MotoMode {
  bool lenient = false;
  std::string report{};
  std::optional<uint64_t> part_bytes_min{};
  std::optional<int64_t> frozen_at_ms{};  // since 1970
  int64_t shift_ms = 0;                   // from the real time, unless the clock is frozen
  JSON_FIELDS(MotoMode, lenient, report, part_bytes_min, frozen_at_ms, shift_ms)
};

inline constexpr gateway::Route<MotoMode, gateway::Empty> kSetMotoMode{gateway::strict(
    {"setMotoMode", "PUT", "/v1/moto", "Follow the leniency and the clock of a moto suite",
     gateway::Channel::kSocket})};

}  // namespace strata::app::routes
