// Compresses and decompresses whole buffers in zlib format (RFC 1950).
//
// Thread rule: pure functions.
#pragma once

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::codec {

[[nodiscard]] ByteVector deflate_zlib(Bytes bytes);
// The same in gzip format (RFC 1952).
[[nodiscard]] ByteVector deflate_gzip(Bytes bytes);
// Returns the bytes written to `out`. kInvalidArgument if the input is invalid or damaged, or the
// output does not fit.
[[nodiscard]] Result<size_t> inflate_zlib(Bytes packed, MutableBytes out);

}  // namespace strata::codec
