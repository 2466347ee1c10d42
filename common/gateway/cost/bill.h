// Computes each cloud's bill from request counts, stored usage and prices. The JSON format is in
// docs/reference/cost.md.
//
// Thread rule: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/gateway/cost/meter.h"
#include "common/gateway/cost/usage.h"

namespace strata::cost {

inline constexpr const char* kCostPath = "/v1/cost";

// usage: null to bill the traffic only.
[[nodiscard]] nlohmann::json make_bill(const Prices& prices, const Reading& traffic,
                                       const Usage* usage);

// Formats a bill as text. Throws nlohmann's exceptions if the JSON is not a bill.
[[nodiscard]] std::string bill_text(const nlohmann::json& bill);

}  // namespace strata::cost
