// Human-readable descriptions of object store rows, for `strata inspect`.
#pragma once

#include <string>
#include <string_view>

#include "common/base/description.h"

namespace strata::object {

// "BUCKET" or "BUCKET/KEY": what a row is about; empty if the name is none of this library's.
[[nodiscard]] std::string label_of_row(std::string_view name);

// Reports as damaged any name or value that this library cannot have written.
[[nodiscard]] Description describe_row(std::string_view name, std::string_view value);

}  // namespace strata::object
