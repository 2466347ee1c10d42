// Shared code of the commands that call the running server: --data, and output as text or JSON.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "strata/base/commands.h"
#include "strata/base/control_client.h"
#include "strata/base/exit_codes.h"
#include "strata/base/terminal.h"

namespace strata::app {

// The base of a command's arguments.
struct ClientArguments {
  std::string data;
  bool json = false;
};

// Prints the result as JSON, or else the text, whose strings are escaped already.
template <typename T>
ExitCode print_json_or(const ClientArguments& arguments, const T& result, std::string_view text) {
  if (arguments.json) return print_json(codec::write_json(result));
  print(text);
  return ExitCode::kOk;
}

// Calls a route and prints the response: as JSON, or as `text` formats it. The strings that `text`
// gets are escaped for a terminal.
template <typename Route, std::invocable<typename Route::Response> Text>
[[nodiscard]] ExitCode call_and_print(const ClientArguments& arguments, const Route& route,
                                      const typename Route::Request& request, const Text& text,
                                      std::chrono::seconds timeout = kResponseTimeout) {
  const Result<nlohmann::json> json = call_for_json(arguments.data, route, request, timeout);
  if (!json.ok()) return report(json.error());
  if (arguments.json) return print_json(*json);
  const auto response = read_response<typename Route::Response>(shown_json(*json));
  if (!response.ok()) return report(response.error());
  print(text(*response));
  return ExitCode::kOk;
}

// Adds --data and --config, for find_data_folder(), and applies check_values().
void add_server_options(CLI::App& command, std::string& data, std::string& config);

// Adds these two options, and sets `run` as the command's action. `data`, which must live as long
// as `run`, is resolved to the server's data folder first.
void find_server_first(CLI::App& command, std::string& data, CommandAction& chosen,
                       CommandAction run);

// The same for Arguments with a string `data`. ClientArguments also get --json.
template <typename Arguments>
void make_client_command(CLI::App& command, const std::shared_ptr<Arguments>& arguments,
                         CommandAction& chosen, ExitCode (*run)(const Arguments&)) {
  if constexpr (std::derived_from<Arguments, ClientArguments>) {
    command.add_flag("--json", arguments->json, "Print JSON");
  }
  find_server_first(command, arguments->data, chosen, [arguments, run] { return run(*arguments); });
}

// Accepts one of the words, in any letter case.
[[nodiscard]] CLI::Validator one_of(std::vector<std::string> words);

// Adds a subcommand that calls the server.
template <typename Arguments>
CLI::App* add_action(CLI::App& command, const char* name, const char* help,
                     const std::shared_ptr<Arguments>& arguments, CommandAction& chosen,
                     ExitCode (*run)(const Arguments&)) {
  CLI::App* action = command.add_subcommand(name, help);
  make_client_command(*action, arguments, chosen, run);
  return action;
}

// A command that consists of such subcommands, which share their arguments.
template <typename Arguments>
struct CommandGroup {
  CommandGroup(CLI::App& program, CommandAction& action, const char* name, const char* help,
               const char* footer)
      : command(*program.add_subcommand(name, help)), chosen(action) {
    command.require_subcommand(1)->footer(footer);
  }

  CLI::App* add(const char* name, const char* help, ExitCode (*run)(const Arguments&)) const {
    return add_action(command, name, help, arguments, chosen, run);
  }

  CLI::App& command;
  CommandAction& chosen;
  const std::shared_ptr<Arguments> arguments = std::make_shared<Arguments>();
};

// For commands that follow a stream: --timeout, and the exit status for how the stream ended.
void add_timeout_option(CLI::App& command, std::optional<std::chrono::milliseconds>& timeout);
[[nodiscard]] ExitCode report_stream_end(const Status& ended);

}  // namespace strata::app
