// Finds options that are accepted, but have no effect or another one than was probably meant.
#pragma once

#include <vector>

#include "strata/options/options.h"

namespace strata::app {

// options: as resolved from `values`. What came from another server's variables is passed over.
[[nodiscard]] std::vector<OptionWarning> find_option_warnings(const OptionValues& values,
                                                              const ServeOptions& options);

}  // namespace strata::app
