// Reads the sector size from the tags of a new volume.
#include "blockdev/api/resources/sector_tag.h"

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/volume/provision.h"

namespace strata::cloud {

Result<std::optional<uint32_t>> tagged_sector_bytes(const CloudTags& tags) {
  const auto tag = tags.find("strata-sector-size");
  if (tag == tags.end()) return std::optional<uint32_t>();
  if (tag->second == "512") return std::optional(volume::kDefaultSectorBytes);
  if (tag->second == "4096") return std::optional(volume::kLargeSectorBytes);
  return cloud::error(cloud::kValue, "The tag strata-sector-size must be 512 or 4096.");
}

}  // namespace strata::cloud
