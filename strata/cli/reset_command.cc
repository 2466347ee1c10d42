// strata reset: erase the data of a server that runs with --testing.
#include <nlohmann/json.hpp>

#include "strata/base/control_paths.h"
#include "strata/cli/client_command.h"

namespace strata::app {

void add_reset_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "reset", "Erase all data of a server with --testing, and repeat its --init");
  command->footer("Examples:\n  strata reset --data /tmp/strata-tests");
  const auto data = std::make_shared<std::string>();
  find_server_first(*command, *data, chosen, [data] {
    return call_and_print(*data, "POST", kResetPath, "", false, [](const nlohmann::json&) {
      return std::string("the server is as after its first start\n");
    });
  });
}

}  // namespace strata::app
