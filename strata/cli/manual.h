// Manual pages, written from what --help says: strata(1), and strata-COMMAND(1) for each command.
#pragma once

#include <string>

#include "common/base/result.h"
#include "strata/base/command_tree.h"

namespace strata::app {

// In troff's man macros. `command`: one of the program's actions, or empty for the program itself.
// kNotFound for an unknown command.
[[nodiscard]] Result<std::string> manual_page(const Command& program, const std::string& command,
                                              std::string_view version);

}  // namespace strata::app
