// How the Blob API shows a directory: as an empty blob with the metadata hdi_isfolder=true.
#pragma once

#include <string>

#include "objstore/api/azure/call/blob_state.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

// Clients differ in the case of the name and of the value.
[[nodiscard]] bool has_directory_mark(const object::Attributes& attributes) noexcept;

// Gives a directory's attributes the mark, for a response. Those of a file stay as they are.
void show_directory_mark(const BlobState& state, object::Attributes& attributes);

// Stands for a directory that has keys below it but no object. Its times and entity tag are fixed.
[[nodiscard]] object::ObjectInfo implied_directory(std::string path, io::WallTime bucket_created);

}  // namespace strata::azure
