// Error messages for an unknown command or option, with what was probably meant.
#pragma once

#include <string>

#include "strata/base/command_tree.h"

namespace strata::app {

// For a word that is none of the command's subcommands.
[[nodiscard]] std::string advise_on_command(const Command& command, const std::string& word);

// For a word such as --port, --port=9000 or -p that is none of the command's options.
[[nodiscard]] std::string advise_on_option(const Command& command, const std::string& word);

}  // namespace strata::app
