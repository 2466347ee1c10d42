// strata version: print the program's version.
#include <CLI/CLI.hpp>

#include "strata/base/commands.h"
#include "strata/base/terminal.h"
#include "strata/base/version.h"

namespace strata::app {

void add_version_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("version", "Print the version");
  command->callback([&chosen] {
    chosen = [] {
      print(lines("strata {}\n", kVersion));
      return ExitCode::kOk;
    };
  });
}

}  // namespace strata::app
