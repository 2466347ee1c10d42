// Builds the record of an object that was uploaded in a single request.
#pragma once

#include <vector>

#include "objstore/object/body_ingest.h"
#include "objstore/object/records/record_format.h"

namespace strata::object {

// The ETag is the MD5 of the bytes; stamp and time come with the commit.
[[nodiscard]] ObjectRecord simple_object(const IngestedBody& taken, Attributes attributes,
                                         std::vector<StoredChecksum> checksums);

}  // namespace strata::object
