// The content type of a file, by the ending of its name.
#pragma once

#include <string_view>

namespace strata::codec {

// application/octet-stream unless the ending is common on the web.
[[nodiscard]] std::string_view media_type_of(std::string_view name) noexcept;

}  // namespace strata::codec
