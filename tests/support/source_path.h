// Where a file of the checkout is, for tests that read the manual.
#pragma once

#include <string>

namespace strata::tests {

// `name` is relative to the top of the checkout. Only source_path.cc is compiled with the
// checkout's path, so that checkouts share all other objects through ccache.
[[nodiscard]] std::string source_path(const std::string& name);

}  // namespace strata::tests
