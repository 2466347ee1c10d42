// The command line as plain data, for help, manual pages, shell completion and spelling
// suggestions.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace strata::app {

struct CommandOption {
  std::vector<std::string> names;  // "--data", "-d"; empty for a positional argument
  std::string value;               // "DIR"; empty for a switch
  std::string help;
};

struct Command {
  std::string name;
  std::string help;
  std::string footer;
  std::vector<CommandOption> options;
  std::vector<CommandOption> arguments;  // positional, in their order
  std::vector<Command> actions;          // its subcommands
  // The action of that name; null if there is none.
  [[nodiscard]] const Command* find(const std::string& action) const;
};

[[nodiscard]] Command describe(const CLI::App& program);

// If the words (without the program's name) contain an unknown command, action or option, returns
// an error message that suggests the nearest match.
[[nodiscard]] std::optional<std::string> suggest_correction(const Command& program,
                                                            const std::vector<std::string>& words);

}  // namespace strata::app
