// The program and its arguments after the -- of `strata exec` and `strata fault-test`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "strata/base/commands.h"

namespace strata::app {

void accept_command_words(CLI::App& command);

// For the command's callback; empty if there are none. Throws CLI11's errors if other words come
// before the --. example: a command for their message.
[[nodiscard]] std::vector<std::string> command_words(const CLI::App& command,
                                                     std::string_view example);

}  // namespace strata::app
