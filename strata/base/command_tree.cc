// Builds the command tree from CLI11's parser.
#include "strata/base/command_tree.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "strata/base/help_groups.h"
#include "strata/base/short_help.h"

namespace strata::app {
namespace {

// Choices that take more columns than this are named in the option's text instead of its title.
constexpr size_t kChoicesInTitleMax = 20;

// Removes what CLI11's checks append to the name of a type: ":{raw,qcow2}", ":POSITIVE",
// ":UINT in [1 - 16]". Choices and ranges go to `out`.
std::string type_without_checks(const std::string& type, CommandOption& out) {
  if (const size_t at = type.find(":{"); at != std::string::npos) {
    const std::string listed = type.substr(at + 2, type.find('}', at) - at - 2);
    for (const std::string_view choice : split(listed, ',')) out.choices.emplace_back(choice);
    return type.substr(0, at);
  }
  if (const size_t at = type.find(" in ["); at != std::string::npos) {
    const std::string range = type.substr(at + 5, type.find(']', at) - at - 5);
    out.help += fmt::format(" ({})", CLI::detail::find_and_replace(range, " - ", " to "));
    return type.substr(0, type.rfind(':', at));
  }
  const bool has_check = type.ends_with(":POSITIVE") || type.ends_with(":NONNEGATIVE");
  return has_check ? type.substr(0, type.rfind(':')) : type;
}

std::string in_capitals(std::string word) {
  for (char& c : word) c = is_lower(c) ? static_cast<char>(c - 'a' + 'A') : c;
  return word;
}

void describe_value(const CLI::Option& option, CommandOption& out) {
  out.value = type_without_checks(option.get_type_name(), out);
  out.repeats = option.get_expected_max() > 1;
  const std::string choices = fmt::to_string(fmt::join(out.choices, "|"));
  if (out.names.empty()) {
    out.value = in_capitals(option.get_name(true, false));
  } else if (!choices.empty() && choices.size() <= kChoicesInTitleMax) {
    out.value = choices;
    return;
  } else if (has_word("INT UINT FLOAT", out.value)) {
    out.value = "N";
  } else if (out.value.empty() || out.value == "TEXT") {
    out.value = in_capitals(out.names.back().substr(out.names.back().rfind('-') + 1));
  }
  const auto is_named = [&](const std::string& one) {
    return out.help.find(one) != std::string::npos;
  };
  if (!std::ranges::all_of(out.choices, is_named)) {
    out.help += fmt::format(": {}", fmt::join(out.choices, ", "));
  }
}

// " (default: 1; needs --a; not with --b)". Of two options that exclude each other, the later one
// says so.
std::string conditions_text(const CLI::Option& option,
                            const std::vector<const CLI::Option*>& declared) {
  std::vector<std::string> needed;
  std::vector<std::string> excluded;
  bool is_earlier = true;
  for (const CLI::Option* other : declared) {
    is_earlier = is_earlier && other != &option;
    if (is_one_of(other, option.get_needs())) needed.push_back(other->get_name());
    if (is_earlier && is_one_of(other, option.get_excludes())) {
      excluded.push_back(other->get_name());
    }
  }
  std::vector<std::string> parts;
  if (option.get_required() && option.nonpositional()) parts.emplace_back("required");
  if (!option.get_default_str().empty()) parts.push_back("default: " + option.get_default_str());
  if (!needed.empty()) parts.push_back(fmt::format("needs {}", fmt::join(needed, ", ")));
  if (!excluded.empty()) parts.push_back(fmt::format("not with {}", fmt::join(excluded, ", ")));
  return parts.empty() ? "" : fmt::format(" ({})", fmt::join(parts, "; "));
}

// CLI11's releases differ in how they spell the default group.
std::string group_of(const CLI::Option& option) {
  return option.get_group() == CLI::OptionDefaults().get_group() ? "Options" : option.get_group();
}

CommandOption describe_option(const CLI::App& command, const CLI::Option& option,
                              bool as_argument) {
  CommandOption out;
  if (!as_argument) {
    for (const std::string& name : option.get_snames()) out.names.push_back("-" + name);
    for (const std::string& name : option.get_lnames()) out.names.push_back("--" + name);
  }
  out.help = option.get_description();
  if (!as_argument && option.get_positional()) {
    out.help = "The same as " + option.get_name(true, false);
  }
  out.group = as_argument ? "Arguments" : group_of(option);
  // A command that takes its words unparsed checks by itself that they are there.
  out.required = option.get_required() || (as_argument && command.get_prefix_command());
  out.rare = out.group == kMoreOptions;
  if (as_argument || option.get_items_expected_max() > 0) describe_value(option, out);
  out.help += conditions_text(option, command.get_options());
  return out;
}

void describe_options(const CLI::App& command, Command& out) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;
    if (option->get_positional()) out.arguments.push_back(describe_option(command, *option, true));
    if (option->nonpositional()) out.options.push_back(describe_option(command, *option, false));
  }
  group_options(out, command.get_help_all_ptr() != nullptr);
}

// parent: null for the program itself.
Command describe_command(const CLI::App& command, const Command* parent) {
  Command out;
  out.name = command.get_name();
  out.path = parent == nullptr ? out.name : parent->path + " " + out.name;
  out.aliases = command.get_aliases();
  out.help = command.get_description();
  out.group = "Subcommands";
  out.needs_action = command.get_require_subcommand_min() > 0;
  HelpFooter footer = split_footer(command.get_footer());
  out.notes = std::move(footer.notes);
  if (parent != nullptr && parent->path != parent->name) {
    if (command.get_footer() == command.get_parent()->get_footer()) footer.examples.clear();
    for (const CommandExample& example : parent->examples) {
      if (example.calls(out.path)) out.examples.push_back(example);
    }
  }
  out.examples.insert(out.examples.end(), footer.examples.begin(), footer.examples.end());
  describe_options(command, out);
  if (parent != nullptr && command.get_fallthrough()) out.options = parent->options;
  const auto is_shown = [](const CLI::App* action) { return !action->get_group().empty(); };
  for (const CLI::App* action : command.get_subcommands(is_shown)) {
    Command described = describe_command(*action, &out);
    out.actions.push_back(std::move(described));
  }
  // A subcommand's further examples are in its own help only.
  for (const Command& action : out.actions) {
    bool is_further = false;
    std::erase_if(out.examples, [&](const CommandExample& example) {
      return example.calls(action.path) && std::exchange(is_further, true);
    });
  }
  return out;
}

}  // namespace

std::string CommandOption::title() const {
  const std::string gap = names.empty() || value.empty() ? "" : " ";
  return fmt::format("{}{}{}{}", fmt::join(names, ", "), gap, value, repeats ? " ..." : "");
}

const Command* Command::find(const std::string& action) const {
  const auto found = std::ranges::find_if(actions, [&](const Command& one) {
    return one.name == action || is_one_of(action, one.aliases);
  });
  return found == actions.end() ? nullptr : &*found;
}

std::string Command::usage() const {
  std::string out = path;
  const std::string action = path == name ? "COMMAND" : "SUBCOMMAND";
  if (!actions.empty()) out += needs_action ? " " + action : " [" + action + "]";
  out += " [OPTIONS]";
  for (const CommandOption& argument : arguments) {
    out += argument.required ? " " + argument.title() : " [" + argument.title() + "]";
  }
  return out;
}

Command describe(const CLI::App& program) {
  Command out = describe_command(program, nullptr);
  group_commands(out);
  return out;
}

}  // namespace strata::app
