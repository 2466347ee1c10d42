// Classifies a response for billing.
//
// Source: S3's "Billing for Amazon S3 error responses". Thread rule: pure functions.
#pragma once

#include <cstdint>

#include "common/net/http/server.h"

namespace strata::cost {

// The clouds bill different outcomes. A cloud that bills one also bills all earlier ones.
enum class Outcome : uint8_t {
  kDone,
  kMissed,   // no such object, a failed condition or range, or a known caller denied
  kInvalid,  // any other client error
  kUnbilled  // unauthenticated, throttled or redirected, or a server error
};
inline constexpr size_t kOutcomes = 4;
[[nodiscard]] Outcome outcome_of(const http::ExchangeRecord& record) noexcept;

}  // namespace strata::cost
