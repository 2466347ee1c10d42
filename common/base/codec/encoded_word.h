// Encodes non-ASCII text for HTTP headers (RFC 2047): "=?UTF-8?Q?caf=C3=A9?=".
//
// Pure functions, safe from any thread.
#pragma once

#include <string>
#include <string_view>

namespace strata::codec {

// The text itself where it is ASCII, else as one encoded word: Q where most of it is ASCII, B
// otherwise. Bytes that are not UTF-8 are read as ISO 8859-1.
[[nodiscard]] std::string to_header_text(std::string_view text);

}  // namespace strata::codec
