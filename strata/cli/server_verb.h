// Shared code of the commands that call the running server: --data, and output as text or JSON.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "strata/base/control_client.h"
#include "strata/base/exit_codes.h"
#include "strata/base/verbs.h"

namespace strata::roof {

// Calls the data folder's server and prints the response, as JSON or formatted by `text`.
[[nodiscard]] ExitCode ask_and_print(const std::string& data, std::string_view method,
                                     std::string_view target, std::string_view body, bool json,
                                     const std::function<std::string(const nlohmann::json&)>& text,
                                     std::chrono::seconds timeout = kAnswerTimeout);

// Adds --data and --config, and sets `run` as the command's action. `data`, which must live as long
// as `run`, is resolved to the server's data folder first.
void find_server_first(CLI::App& verb, std::string& data, VerbAction& chosen, VerbAction run);

// The same for Arguments with a string `data`.
template <typename Arguments>
void make_server_verb(CLI::App& verb, const std::shared_ptr<Arguments>& arguments,
                      VerbAction& chosen, ExitCode (*run)(const Arguments&)) {
  find_server_first(verb, arguments->data, chosen, [arguments, run] { return run(*arguments); });
}

// Accepts one of the words, in any letter case.
[[nodiscard]] CLI::Validator one_of(std::vector<std::string> words);

// Adds a subcommand that calls the server.
template <typename Arguments>
CLI::App* add_action(CLI::App& verb, const char* name, const char* help,
                     const std::shared_ptr<Arguments>& arguments, VerbAction& chosen,
                     ExitCode (*run)(const Arguments&)) {
  CLI::App* action = verb.add_subcommand(name, help);
  make_server_verb(*action, arguments, chosen, run);
  return action;
}

template <typename Arguments>
void add_json_flag(CLI::App& action, const std::shared_ptr<Arguments>& arguments) {
  action.add_flag("--json", arguments->json, "Print JSON");
}

}  // namespace strata::roof
