// strata version: print the program's version.
#include <CLI/CLI.hpp>

#include "strata/base/terminal.h"
#include "strata/base/version.h"
#include "strata/cli/client_command.h"

namespace strata::app {

void add_version_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("version", "Print the version");
  command->footer("Examples:\n  strata version");
  const CLI::Option* json = command->add_flag("--json")->description("Print JSON");
  command->callback([&chosen, json] {
    chosen = [json] {
      if (json->count() > 0) return print_json({{"version", kVersion}});
      print(lines("strata {}\n", kVersion));
      return ExitCode::kOk;
    };
  });
}

}  // namespace strata::app
