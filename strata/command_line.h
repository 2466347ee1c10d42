// Parses the program's command line and dispatches to a command.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "strata/base/exit_codes.h"

namespace strata::app {

// kParseOnly: wrong usage is reported and help is printed, but no command is run.
enum class CommandLineMode : uint8_t { kRun, kParseOnly };

// Parses the arguments (without the program's name) and runs the command they name.
[[nodiscard]] ExitCode run_command_line(std::vector<std::string> arguments,
                                        CommandLineMode mode = CommandLineMode::kRun);

}  // namespace strata::app
