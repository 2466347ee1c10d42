// Takes the words after -- from CLI11.
#include "strata/exec/command_words.h"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

namespace strata::app {

// The arguments stay unparsed: in a list, CLI11 would take a word such as [a,b] apart.
void accept_command_words(CLI::App& command) {
  command.add_option("COMMAND")->description("After --, the program and its arguments");
  command.prefix_command();
}

std::vector<std::string> command_words(const CLI::App& command, std::string_view example) {
  std::vector<std::string> words = command.remaining();
  // Older releases of CLI11 give the first word after -- to COMMAND, newer ones leave it here.
  const bool has_dashes = !words.empty() && words.front() == "--";
  if (has_dashes) words.erase(words.begin());
  const std::vector<std::string>& first = command.get_option("COMMAND")->results();
  words.insert(words.begin(), first.begin(), first.end());
  if (!words.empty() && !has_dashes) {
    throw CLI::ValidationError(fmt::format("write the command after --, as in: strata {} -- {}",
                                           command.get_name(), example));
  }
  return words;
}

}  // namespace strata::app
