// Locates the Python package bench/compare, which `strata compare` executes.
#pragma once

#include <string>

#include "common/base/result.h"

namespace strata::app {

// The interpreter: STRATA_COMPARE_PYTHON (set by the wheel), else that of the checkout's conda
// environment or of the system, which have the charting packages, else python3 on the PATH.
// kNotFound if there is none.
[[nodiscard]] Result<std::string> comparison_python();

// The path of the running program.
[[nodiscard]] std::string own_program();

// The folder that holds the package: what STRATA_COMPARE_DIR names, the source tree that this
// program was built in (build/PRESET/strata), or where an installation keeps its data. kNotFound
// says where it could be put.
[[nodiscard]] Result<std::string> comparison_package();

}  // namespace strata::app
