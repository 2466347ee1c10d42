// strata status: show the running server's state.
#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "strata/cli/client_command.h"
#include "strata/control/server_status.h"

namespace strata::app {
namespace {

struct StatusArguments {
  std::string data;
  bool json = false;
};

ExitCode show_status(const StatusArguments& arguments) {
  return call_and_print(arguments.data, "GET", "/v1/status", "", arguments.json, status_text);
}

}  // namespace

void add_status_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("status", "Show what the running server is and does");
  command->footer(
      "Examples:\n"
      "  strata status\n"
      "  strata status --data /srv/strata --json");
  const auto arguments = std::make_shared<StatusArguments>();
  make_client_command(*command, arguments, chosen, show_status);
  add_json_flag(*command, arguments);
}

}  // namespace strata::app
