// Looks up images by their Compute Engine names.
//
// What this API made is in its project; what EC2's API made is in every project.
#pragma once

#include <string>
#include <vector>

#include "blockdev/api/gce/gce_call.h"

namespace strata::cloud {

[[nodiscard]] Result<std::vector<CloudImage>> images_in(const GceCall& call,
                                                        const std::string& project);
// name: an image, or "family/NAME" for the family's newest image. notFound if there is none.
[[nodiscard]] Result<CloudImage> find_google_image(const GceCall& call, const std::string& project,
                                                   const std::string& name);

}  // namespace strata::cloud
