// The names of other programs under which this one can be started, through a link.
#pragma once

#include <string_view>

namespace strata::app {

// "minio", "azurite", "azurite-blob" or "fake-gcs-server" if the program was started so; else
// empty.
[[nodiscard]] std::string_view linked_name();

}  // namespace strata::app
