// Declares --help-all. help_text.cc leaves out the rare options without it.
#include "strata/base/short_help.h"

#include <CLI/CLI.hpp>

namespace strata::app {

void shorten_help(CLI::App& command) {
  command.set_help_all_flag("--help-all", "Print this help with every option");
}

}  // namespace strata::app
