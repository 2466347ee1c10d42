// `strata drive salvage`: the one action of `strata drive` that needs no server.
#pragma once

#include "strata/base/commands.h"

namespace strata::app {

void add_salvage_action(CLI::App& drive_command, CommandAction& chosen);

}  // namespace strata::app
