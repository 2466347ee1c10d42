// Lays out what --help prints.
#pragma once

#include <string>

#include "strata/base/command_tree.h"

namespace strata::app {

// Lines of up to 100 columns, if the command's notes and examples keep to that. with_rare: also the
// options that only --help-all shows.
[[nodiscard]] std::string help_text(const Command& command, bool with_rare);

// The command's examples as a shell takes them, each comment behind a '#'.
[[nodiscard]] std::string examples_text(const Command& command, std::string_view indent);

}  // namespace strata::app
