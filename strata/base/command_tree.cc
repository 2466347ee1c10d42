// Builds the command tree from CLI11's parser, and finds the nearest match for a typo.
#include "strata/base/command_tree.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <utility>

#include "common/base/user_input.h"

namespace strata::app {
namespace {

// Synonyms that other programs use for these actions.
constexpr auto kOtherNames = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"add", "create"},  {"boot", "serve"},    {"del", "delete"},    {"destroy", "delete"},
    {"get", "show"},    {"info", "show"},     {"ls", "list"},       {"make", "create"},
    {"mk", "create"},   {"mount", "attach"},  {"mv", "rename"},     {"new", "create"},
    {"ps", "status"},   {"remove", "delete"}, {"rm", "delete"},     {"run", "serve"},
    {"start", "serve"}, {"stat", "status"},   {"umount", "detach"}, {"unmount", "detach"},
    {"up", "serve"},
});

std::optional<std::string> nearest(const Command& among, std::string_view word) {
  for (const auto& [other, ours] : kOtherNames) {
    if (other == word && among.find(std::string(ours)) != nullptr) return std::string(ours);
  }
  std::vector<std::string> names;
  names.reserve(among.actions.size());
  for (const Command& action : among.actions) names.push_back(action.name);
  return nearest_name(word, names);
}

// Advice on the first argument that looks like an option but is unknown to the command.
std::optional<std::string> advise_on_option(const Command& command, const std::string& path,
                                            const std::vector<std::string>& words) {
  std::vector<std::string> names;
  for (const CommandOption& option : command.options) {
    for (const std::string& name : option.names) {
      if (name.starts_with("--")) names.push_back(name.substr(2));
    }
  }
  for (const std::string& word : words) {
    if (word == "--") break;
    if (!word.starts_with("--")) continue;
    const std::string name = word.substr(0, word.find('=')).substr(2);
    if (std::ranges::find(names, name) != names.end()) continue;
    const std::optional<std::string> meant = nearest_name(name, names);
    return fmt::format("`{}` has no option --{}; {}", path, name,
                       meant ? fmt::format("did you mean --{}?", *meant)
                             : fmt::format("`{} --help` lists what there is", path));
  }
  return std::nullopt;
}

CommandOption describe_option(const CLI::Option& option) {
  CommandOption out;
  for (const std::string& name : option.get_lnames()) out.names.push_back("--" + name);
  for (const std::string& name : option.get_snames()) out.names.push_back("-" + name);
  out.help = option.get_description();
  if (option.get_items_expected_max() == 0) return out;  // a switch
  out.value = option.get_type_name();
  if (out.value.empty()) out.value = "VALUE";
  if (option.get_positional()) out.value = option.get_name(true, false);
  return out;
}

}  // namespace

const Command* Command::find(const std::string& action) const {
  const auto found = std::ranges::find(actions, action, &Command::name);
  return found == actions.end() ? nullptr : &*found;
}

Command describe(const CLI::App& program) {
  Command out{.name = program.get_name(),
              .help = program.get_description(),
              .footer = program.get_footer(),
              .options = {},
              .arguments = {},
              .actions = {}};
  for (const CLI::Option* option : program.get_options()) {
    (option->get_positional() ? out.arguments : out.options).push_back(describe_option(*option));
  }
  const auto all = [](const CLI::App*) { return true; };
  for (const CLI::App* action : program.get_subcommands(all)) {
    if (!action->get_group().empty()) out.actions.push_back(describe(*action));
  }
  return out;
}

std::optional<std::string> suggest_correction(const Command& program,
                                              const std::vector<std::string>& words) {
  const Command* at = &program;
  std::string path = program.name;
  for (const std::string& word : words) {
    if (at->actions.empty() || word.starts_with('-')) return advise_on_option(*at, path, words);
    if (const Command* next = at->find(word)) {
      at = next;
      path += " " + word;
      continue;
    }
    const std::optional<std::string> meant = nearest(*at, word);
    const std::string advice = !meant ? fmt::format("`{} --help` lists what there is", path)
                                      : fmt::format("did you mean `{} {}`?", path, *meant);
    return fmt::format("`{}` has no '{}'; {}", path, word, advice);
  }
  return std::nullopt;
}

}  // namespace strata::app
