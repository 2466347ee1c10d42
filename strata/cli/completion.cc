// Generates the completion scripts for bash, zsh and fish.
#include "strata/cli/completion.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <set>

namespace strata::app {
namespace {

using Visit = std::function<void(const Command& command, const std::string& path)>;

void walk(const Command& command, const std::string& path, const Visit& visit) {
  visit(command, path);
  for (const Command& action : command.actions) walk(action, path + " " + action.name, visit);
}

// Help as one line inside single quotes; `special` are the characters that the shell's own format
// wants escaped.
std::string one_line(const std::string& help, std::string_view special) {
  std::string out;
  for (const char c : help) {
    if (c == '\'') {
      out += "'\\''";
    } else if (c == '\n') {
      out += ' ';
    } else {
      if (special.find(c) != std::string_view::npos) out += '\\';
      out += c;
    }
  }
  return out;
}

// The patterns for a command after its parent, by its name and by each alias.
std::string path_patterns(const Command& command, const char* quote, const char* between) {
  const std::string parent = command.path.substr(0, command.path.size() - command.name.size());
  std::string out = quote + command.path + quote;
  for (const std::string& alias : command.aliases) {
    out += fmt::format("{0}{1}{2}{3}{1}", between, quote, parent, alias);
  }
  return out;
}

// The values of the command's arguments that take only certain words.
std::vector<std::string> argument_choices(const Command& command) {
  std::vector<std::string> out;
  for (const CommandOption& argument : command.arguments) {
    out.insert(out.end(), argument.choices.begin(), argument.choices.end());
  }
  return out;
}

// Adds what the parser does not know: the options that may stand before a command, and that `help`
// and `manual` take a command's name.
Command with_implicit_words(Command program) {
  std::vector<std::string> names;
  names.reserve(program.actions.size());
  for (const Command& command : program.actions) names.push_back(command.name);
  for (Command& command : program.actions) {
    if (command.name == "help" || command.name == "manual") command.arguments.at(0).choices = names;
    if (command.name != "status") continue;
    for (const CommandOption& option : command.options) {
      if (option.names.back() != "--help") program.options.push_back(option);
    }
  }
  return program;
}

std::string bash_script(const Command& program) {
  std::set<std::string> with_value;
  std::string words;
  std::string steps;
  std::string values;
  walk(program, program.name, [&](const Command& command, const std::string& path) {
    if (&command != &program) {
      steps += fmt::format("      {}) path=\"{}\" ;;\n", path_patterns(command, "\"", " | "), path);
    }
    std::string all;
    for (const std::string& choice : argument_choices(command)) all += choice + " ";
    for (const Command& action : command.actions) all += action.name + " ";
    for (const CommandOption& option : command.options) {
      for (const std::string& name : option.names) {
        all += name + " ";
        if (!option.value.empty()) with_value.insert(name);
        if (option.choices.empty()) continue;
        values += fmt::format("    \"{} {}\") words=\"{}\" ;;\n", path, name,
                              fmt::join(option.choices, " "));
      }
    }
    words += fmt::format("    \"{}\") words=\"{}\" ;;\n", path, all);
  });
  return fmt::format(
      R"(# bash completion for {0}
_{0}() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} path={0} words= i
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$path ${{COMP_WORDS[i]}}" in
{1}    esac
  done
  case "$path ${{COMP_WORDS[COMP_CWORD - 1]}}" in
{4}  esac
  [ -n "$words" ] || case "${{COMP_WORDS[COMP_CWORD - 1]}}" in
    {2}) return ;;
  esac
  [ -n "$words" ] || case "$path" in
{3}  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}}
complete -o default -F _{0} {0}
)",
      program.name, steps, fmt::join(with_value, "|"), words, values);
}

std::string zsh_values(const std::vector<std::string>& choices) {
  return choices.empty() ? "_files" : fmt::format("({})", fmt::join(choices, " "));
}

std::string zsh_option(const CommandOption& option) {
  std::string out;
  for (const std::string& name : option.names) {
    const std::string value =
        option.value.empty()
            ? ""
            : fmt::format(":{}:{}", one_line(option.value, ":\\"), zsh_values(option.choices));
    out += fmt::format(" \\\n    '{}[{}]{}'", name, one_line(option.help, "[]:\\"), value);
  }
  return out;
}

std::string zsh_function(const std::string& path) {
  std::string out = "_";
  for (const char c : path) out += c == ' ' || c == '-' ? '_' : c;
  return out;
}

std::string zsh_script(const Command& program) {
  std::string out = fmt::format("#compdef {}\n", program.name);
  walk(program, program.name, [&](const Command& command, const std::string& path) {
    std::string arguments;
    for (const CommandOption& option : command.options) arguments += zsh_option(option);
    out += fmt::format("\n{}() {{\n", zsh_function(path));
    if (command.actions.empty()) {
      out += fmt::format("  _arguments{} \\\n    '*:argument:{}'\n}}\n", arguments,
                         zsh_values(argument_choices(command)));
      return;
    }
    std::string actions;
    std::string calls;
    for (const Command& action : command.actions) {
      actions += fmt::format("        '{}:{}'\n", action.name, one_line(action.help, ":\\"));
      std::string names = action.name;
      for (const std::string& alias : action.aliases) names += "|" + alias;
      calls += fmt::format("        {}) {} ;;\n", names, zsh_function(action.path));
    }
    out += fmt::format(
        R"(  local curcontext="$curcontext" state line
  typeset -A opt_args
  _arguments -C{} \
    '1: :->action' '*:: :->rest'
  case $state in
    action)
      local -a actions=(
{}      )
      _describe action actions ;;
    rest)
      case $line[1] in
{}      esac ;;
  esac
}}
)",
        arguments, actions, calls);
  });
  return out + fmt::format("\ncompdef _{0} {0}\n", program.name);
}

std::string fish_script(const Command& program) {
  std::string steps;
  walk(program, program.name, [&](const Command& command, const std::string& path) {
    if (&command == &program) return;
    steps += fmt::format("      case {}\n        set path '{}'\n", path_patterns(command, "'", " "),
                         path);
  });
  std::string out = fmt::format(R"(# fish completion for {0}
function __{0}_path
  set -l path {0}
  for word in (commandline -opc)[2..-1]
    switch "$path $word"
{1}    end
  end
  echo $path
end
)",
                                program.name, steps);
  walk(program, program.name, [&](const Command& command, const std::string& path) {
    const std::string here =
        fmt::format("complete -c {0} -n 'test (__{0}_path) = \"{1}\"'", program.name, path);
    for (const Command& action : command.actions) {
      out += fmt::format("{} -f -a {} -d '{}'\n", here, action.name, one_line(action.help, "\\"));
    }
    if (const auto choices = argument_choices(command); !choices.empty()) {
      out += fmt::format("{} -f -a '{}'\n", here, fmt::join(choices, " "));
    }
    for (const CommandOption& option : command.options) {
      out += here;
      for (const std::string& name : option.names) {
        out += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
      }
      if (!option.value.empty()) out += " -r";
      if (!option.choices.empty())
        out += fmt::format(" -f -a '{}'", fmt::join(option.choices, " "));
      out += fmt::format(" -d '{}'\n", one_line(option.help, "\\"));
    }
  });
  return out;
}

}  // namespace

Result<std::string> completion_script(const Command& program, const std::string& shell) {
  if (shell == "bash") return bash_script(with_implicit_words(program));
  if (shell == "zsh") return zsh_script(with_implicit_words(program));
  if (shell == "fish") return fish_script(with_implicit_words(program));
  return Error(Code::kInvalidArgument,
               fmt::format("'{}' is none of the shells bash, zsh and fish", shell));
}

}  // namespace strata::app
