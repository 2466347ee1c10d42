// How the Blob API shows a directory: as an empty blob with the metadata hdi_isfolder=true.
#pragma once

#include <string>

#include "objstore/api/azure/call/blob_state.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

struct Call;

// Clients differ in the case of the name and of the value.
[[nodiscard]] bool has_directory_mark(const object::Attributes& attributes) noexcept;

// Gives a directory's attributes the mark, for a response. Those of a file stay as they are.
void show_directory_mark(const BlobState& state, object::Attributes& attributes);

// Before the call replaces a blob's metadata: a directory stays one. Only for a Blob client of a
// flat namespace is the mark metadata like any other.
void keep_directory(const Call& call, BlobState& state);

// Stands for a directory that has keys below it but no object. Its times and entity tag are fixed.
[[nodiscard]] object::ObjectInfo implied_directory(std::string path, io::WallTime bucket_created);

}  // namespace strata::azure
