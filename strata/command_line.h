// Parses the program's command line and dispatches to a command.
#pragma once

#include <string>
#include <vector>

#include "strata/base/exit_codes.h"

namespace strata::app {

// Parses the arguments (without the program's name) and runs the command they name.
[[nodiscard]] ExitCode run_command_line(std::vector<std::string> arguments);

}  // namespace strata::app
