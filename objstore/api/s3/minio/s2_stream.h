// Decompresses S2, with which minio-go packs archives, and the framed Snappy that it extends.
//
// Source: Snappy's format_description.txt; "Format Extensions" in klauspost/compress, s2/README.md.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::s3 {

[[nodiscard]] bool is_s2_stream(std::string_view bytes);

// Takes chunks off the front of `stream` up to one with data, and returns that: at most 4 MiB, or
// nothing at the end. kInvalidArgument if it is damaged.
[[nodiscard]] Result<std::string> take_s2_data(std::string_view& stream);

}  // namespace strata::s3
