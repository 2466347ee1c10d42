// The command line as plain data, for help, manual pages, shell completion and spelling
// suggestions.
#pragma once

#include <string>
#include <vector>

#include "strata/base/command_examples.h"

namespace CLI {
class App;
}

namespace strata::app {

struct CommandOption {
  std::vector<std::string> names;    // "-d", "--data"; empty for a positional argument
  std::string value;                 // "DIR"; empty for a switch
  std::string help;                  // with its default, and the options that it needs or excludes
  std::string group;                 // the heading that it is shown under
  std::vector<std::string> choices;  // all values that it takes; empty: any
  bool required = false;
  bool repeats = false;
  bool rare = false;  // only --help-all shows it

  // "-d, --data DIR", "--drive DIR ...", or an argument's name.
  [[nodiscard]] std::string title() const;
};

struct Command {
  std::string name;
  std::string path;                  // "strata volume create"
  std::vector<std::string> aliases;  // other names that are accepted
  std::string help;
  std::string group;  // the heading that its parent shows it under
  std::string notes;  // lines, each with its line break
  std::vector<CommandExample> examples;
  std::vector<CommandOption> options;    // by group
  std::vector<CommandOption> arguments;  // positional, in their order
  std::vector<Command> actions;          // its subcommands, by group
  bool needs_action = false;

  // The action of that name or alias; null if there is none.
  [[nodiscard]] const Command* find(const std::string& action) const;
  // "strata volume create [OPTIONS] NAME [SIZE]"
  [[nodiscard]] std::string usage() const;
};

// Without the hidden commands and options. A subcommand gets the examples of its parent's footer
// that call it, and that footer's notes unless it has a footer of its own.
[[nodiscard]] Command describe(const CLI::App& program);

}  // namespace strata::app
