// The errors that a fault rule can inject, with each cloud's codes.
#pragma once

#include <string_view>

#include "common/gateway/api.h"
#include "common/gateway/response.h"

namespace strata::faults {

// The error that a rule requests. `code` has static storage.
struct NamedError {
  std::string_view code{};  // a cloud's code, or a generic name ("throttle"); empty: by status
  int status = 0;           // 0: the code's default status
};

inline constexpr NamedError kThrottled{"throttle"};

// Returns the name in static storage; empty if it is neither a cloud's code nor a generic name.
[[nodiscard]] std::string_view known_code(std::string_view name) noexcept;

// Another cloud's code, given without a status, is translated to this API's equivalent.
[[nodiscard]] gateway::ApiError error_for(const gateway::Api& of, const NamedError& error);

}  // namespace strata::faults
