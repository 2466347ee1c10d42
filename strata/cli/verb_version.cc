// strata version: print the program's version.
#include <CLI/CLI.hpp>

#include "strata/base/terminal.h"
#include "strata/base/verbs.h"
#include "strata/base/version.h"

namespace strata::roof {

void add_version_verb(CLI::App& program, VerbAction& chosen) {
  CLI::App* verb = program.add_subcommand("version", "Print the version");
  verb->callback([&chosen] {
    chosen = [] {
      print(lines("strata {}\n", kVersion));
      return ExitCode::kOk;
    };
  });
}

}  // namespace strata::roof
