// Compute Engine's list responses: filtered, sorted and paginated.
//
// Thread rule: pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/api/gce/gce_call.h"

namespace strata::cloud {

inline constexpr std::string_view kListParameters =
    "filter maxResults orderBy pageToken returnPartialSuccess";
inline constexpr std::string_view kAllParameters =
    "filter includeAllScopes maxResults orderBy pageToken returnPartialSuccess";

// path: of the list, "projects/p/zones/z/disks".
[[nodiscard]] Result<nlohmann::json> gce_list(const GceCall& call, std::string_view kind,
                                              const std::string& path,
                                              std::vector<nlohmann::json> resources);
// An aggregated list: each scope has a list called `member`. A resource without a zone is global.
[[nodiscard]] Result<nlohmann::json> gce_aggregated_list(const GceCall& call, std::string_view kind,
                                                         const std::string& member,
                                                         std::vector<nlohmann::json> resources);

}  // namespace strata::cloud
