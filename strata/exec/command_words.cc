// Takes the words after -- from CLI11.
#include "strata/exec/command_words.h"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "common/base/strings.h"

namespace strata::app {

// The arguments stay unparsed: in a list, CLI11 would take a word such as [a,b] apart.
void accept_command_words(CLI::App& command) {
  CLI::Option* const option = command.add_option("COMMAND");
  option->description("After --, the program and its arguments");
  // COMMAND is for the help, and for a word before the --. Without this check, older releases of
  // CLI11 would also give it the first word after the --.
  option->check([&command, option](const std::string& /*word*/) -> std::string {
    return option->count() == 0 && is_one_of("--", command.remaining()) ? "it follows --" : "";
  });
  command.validate_positionals();
  command.prefix_command();
}

std::vector<std::string> command_words(const CLI::App& command, std::string_view example) {
  std::vector<std::string> words = command.remaining();
  if (command.count("COMMAND") > 0 || (!words.empty() && words.front() != "--")) {
    throw CLI::ValidationError(fmt::format("write the command after --, as in: strata {} -- {}",
                                           command.get_name(), example));
  }
  if (!words.empty()) words.erase(words.begin());
  return words;
}

}  // namespace strata::app
