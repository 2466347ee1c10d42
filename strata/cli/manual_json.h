// The manual as JSON, from which tools/reference.py writes the reference pages.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "strata/base/command_tree.h"

namespace strata::app {

// {"command": the command with those below it, "server_options": the server's table of options}.
// The texts of that table are Markdown.
[[nodiscard]] nlohmann::json manual_json(const Command& command);

}  // namespace strata::app
