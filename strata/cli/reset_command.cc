// strata reset: erase the data of a server that runs with --testing.
#include "strata/cli/client_command.h"
#include "strata/routes/testing.h"

namespace strata::app {

void add_reset_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "reset", "Erase all data of a server with --testing, and repeat its --init");
  command->footer("Examples:\n  strata reset --data /tmp/strata-tests");
  const auto run = +[](const ClientArguments& arguments) {
    return call_and_print(arguments, routes::kReset, {}, [](const routes::ResetResult&) {
      return "the server is as after its first start\n";
    });
  };
  make_client_command(*command, std::make_shared<ClientArguments>(), chosen, run);
}

}  // namespace strata::app
