// Regions and zones: one of each.
#pragma once

#include <string>
#include <string_view>

namespace strata::cloud {

// "use1-az1" of "us-east-1": how AWS names the first zone of a region for all accounts alike.
[[nodiscard]] std::string zone_id(std::string_view region);

}  // namespace strata::cloud
