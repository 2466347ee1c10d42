// Shell completion: a script that completes commands, subcommands, options, their choices and file
// names. It offers no aliases, but goes on after one.
#pragma once

#include <string>

#include "common/base/result.h"
#include "strata/base/command_tree.h"

namespace strata::app {

// shell: "bash", "zsh" or "fish"; kInvalidArgument for another one.
[[nodiscard]] Result<std::string> completion_script(const Command& program,
                                                    const std::string& shell);

}  // namespace strata::app
