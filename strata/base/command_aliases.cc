// The table of aliases, and the moving of options that stand before their command.
#include "strata/base/command_aliases.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <string_view>

#include "common/base/strings.h"

namespace strata::app {
namespace {

struct SubcommandAlias {
  std::string_view name;
  std::string_view alias;
};

// `drive drain` and `events drop` are not here: they do something other than `rm` suggests.
constexpr auto kSubcommandAliases = std::to_array<SubcommandAlias>({
    {"list", "ls"},
    {"delete", "rm"},
    {"delete", "remove"},
    {"remove", "rm"},
    {"remove", "delete"},
    {"create", "add"},
    {"add", "create"},
});

const CLI::App* subcommand_named(const CLI::App& command, const std::string& word) {
  const auto found = command.get_subcommands([&](const CLI::App* one) {
    return one->get_name() == word || is_one_of(word, one->get_aliases());
  });
  return found.empty() ? nullptr : found.front();
}

// For a subcommand that takes its action as an argument.
void accept_aliases_as_value(CLI::Option& action) {
  action.transform([choices = action.get_type_name()](const std::string& word) {
    for (const auto& [name, alias] : kSubcommandAliases) {
      if (alias == word && choices.find(name) != std::string::npos) return std::string(name);
    }
    return word;
  });
}

}  // namespace

void add_aliases(CLI::App& program) {
  const auto all = [](CLI::App*) { return true; };
  for (CLI::App* command : program.get_subcommands(all)) {
    for (CLI::App* action : command->get_subcommands(all)) {
      for (const auto& [name, alias] : kSubcommandAliases) {
        const std::string other(alias);
        if (name == action->get_name() && subcommand_named(*command, other) == nullptr) {
          action->alias(other);
        }
      }
      if (CLI::Option* own = action->get_option_no_throw("ACTION")) accept_aliases_as_value(*own);
    }
  }
}

std::vector<std::string> take_common_options(std::vector<std::string>& words, size_t at) {
  size_t end = at;
  while (end < words.size()) {
    const std::string& word = words[end];
    if (word == "--json" || word.starts_with("--data=") || word.starts_with("--config=")) {
      end += 1;
    } else if (word == "--data" || word == "--config") {
      end = std::min(end + 2, words.size());
    } else {
      break;
    }
  }
  const auto first = words.begin() + static_cast<std::ptrdiff_t>(at);
  const auto last = words.begin() + static_cast<std::ptrdiff_t>(end);
  std::vector<std::string> taken(first, last);
  words.erase(first, last);
  return taken;
}

void insert_common_options(const CLI::App& program, std::vector<std::string> options,
                           std::vector<std::string>& words) {
  const CLI::App* const command = words.empty() ? nullptr : subcommand_named(program, words[0]);
  if (command == nullptr) return;
  const bool is_group = command->get_require_subcommand_min() > 0;
  if (is_group) {
    std::ranges::move(take_common_options(words, 1), std::back_inserter(options));
    if (words.size() < 2 || subcommand_named(*command, words[1]) == nullptr) return;
  }
  words.insert(words.begin() + (is_group ? 2 : 1), options.begin(), options.end());
}

}  // namespace strata::app
