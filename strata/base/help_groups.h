// The headings under which the help shows the program's commands and the server's options.
#pragma once

#include "strata/base/command_tree.h"

namespace strata::app {

// Gives each command of the program its heading, and sorts them by it. Those that the table lacks
// come last, as "Other commands".
void group_commands(Command& program);

// Sorts the command's options by their headings. runs_server: it has the options of `strata serve`,
// which get theirs here.
void group_options(Command& command, bool runs_server);

}  // namespace strata::app
