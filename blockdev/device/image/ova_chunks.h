// Joins the files that an OVA stores in chunks: disk.vmdk.000000000, disk.vmdk.000000001 and so on.
#pragma once

#include <map>
#include <string>

#include "blockdev/device/image/tar.h"

namespace strata::image {

using TarMembers = std::map<std::string, TarMember>;  // by normalized name

// Replaces the chunks of each file by one member; no data is read. Chunks that were compressed one
// by one make a valid compressed file too. kCorrupt if a chunk is missing, or the file has the
// wrong size. Only the OVF's sizes or the manifest can show that the last chunks are missing.
[[nodiscard]] Status join_chunks(ImageFile& archive, TarMembers& members);

}  // namespace strata::image
