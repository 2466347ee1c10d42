// Opens a volume as a read-only io::File, with the contents that its clients see.
//
// The open file keeps the volume from being deleted. It does not count as a client, and the
// volume's limits do not apply to it. Thread rule: as for every io::File.
#pragma once

#include <memory>
#include <string>

#include "blockdev/volume/catalog.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

// The catalogue outlives the file.
[[nodiscard]] Result<std::unique_ptr<io::File>> open_volume_file(volume::Catalog& catalog,
                                                                 const std::string& volume);

}  // namespace strata::exports
