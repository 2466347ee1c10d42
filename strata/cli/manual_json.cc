// Renders the command tree and the server's options as JSON.
#include "strata/cli/manual_json.h"

#include <nlohmann/json.hpp>

#include "strata/base/help_text.h"
#include "strata/options/options.h"

namespace strata::app {
namespace {

nlohmann::json manual_options_json(const std::vector<CommandOption>& options) {
  nlohmann::json out = nlohmann::json::array();
  for (const CommandOption& one : options) {
    out.push_back(
        {{"names", one.names}, {"title", one.title()}, {"help", one.help}, {"group", one.group}});
  }
  return out;
}

nlohmann::json manual_command_json(const Command& command) {
  nlohmann::json below = nlohmann::json::array();
  for (const Command& action : command.actions) below.push_back(manual_command_json(action));
  return {{"path", command.path},
          {"aliases", command.aliases},
          {"group", command.group},
          {"help", command.help},
          {"usage", command.usage()},
          {"arguments", manual_options_json(command.arguments)},
          {"options", manual_options_json(command.options)},
          {"examples", examples_text(command, "")},
          {"notes", command.notes},
          {"subcommands", std::move(below)}};
}

}  // namespace

nlohmann::json manual_json(const Command& command) {
  nlohmann::json options = nlohmann::json::array();
  for (const OptionSpec& spec : option_table()) {
    options.push_back({{"option", spec.on_command_line ? "--" + std::string(spec.name) : ""},
                       {"value", spec.value_name},
                       {"variable", spec.variable()},
                       {"key", spec.key()},
                       {"default", spec.default_value},
                       {"default_note", spec.default_note},
                       {"help", spec.help},
                       {"list", spec.list}});
  }
  return {{"command", manual_command_json(command)}, {"server_options", std::move(options)}};
}

}  // namespace strata::app
