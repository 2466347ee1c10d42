// VolumeFile: the bytes of a volume as its clients see them, as a file that can only be read.
//
// It holds the volume, which is not deleted meanwhile, counts as no client, and has none of its
// limits. Thread rule: as every io::File.
#pragma once

#include <memory>
#include <string>

#include "blockdev/volume/catalog.h"
#include "common/io/file_system.h"

namespace strata::exports {

// The catalogue outlives the file.
[[nodiscard]] Result<std::unique_ptr<io::File>> open_volume_file(volume::Catalog& catalog,
                                                                 const std::string& volume);

}  // namespace strata::exports
