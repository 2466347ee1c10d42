// The control API's power-cut route, and its report as JSON and as text. docs/reference/layers.md
// lists the JSON members.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/base/result.h"

namespace strata::exports {

class PowerCuts;

// /v1/volumes/NAME/power-cut. POST cuts or arms, DELETE cancels, GET only reads; each returns the
// volume's latest cut.
[[nodiscard]] Result<nlohmann::json> handle_power_cut(PowerCuts& cuts, const std::string& method,
                                                      const std::string& volume,
                                                      const std::string& body);

// Formats that route's response for people.
[[nodiscard]] std::string power_cut_text(const nlohmann::json& cut);

}  // namespace strata::exports
