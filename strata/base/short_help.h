// Two-level help for commands with many options: --help shows the common ones, --help-all the rest.
#pragma once

namespace CLI {
class App;
}

namespace strata::app {

// The group of the options that --help leaves out.
inline constexpr const char* kMoreOptions = "More options";

// Gives the command --help-all.
void shorten_help(CLI::App& command);

}  // namespace strata::app
