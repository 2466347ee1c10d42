// Runs one of the user's scripts, with the server's standard output and error.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "common/base/result.h"

namespace strata::app {

using ScriptEnvironment = std::map<std::string, std::string>;

// Blocks until the script ends; an exit status other than 0 is an error. `cancelled` is polled, and
// ends the script with its children. python3 runs a *.py, and bash a file that is not executable.
[[nodiscard]] Status run_script(const std::string& path, const ScriptEnvironment& environment,
                                const std::function<bool()>& cancelled);

}  // namespace strata::app
