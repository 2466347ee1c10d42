// Renders the command tree as troff.
#include "strata/cli/manual.h"

#include <fmt/format.h>

namespace strata::app {
namespace {

// Escapes text for troff.
std::string plain(std::string_view text) {
  std::string out;
  bool line_begins = true;
  for (const char c : text) {
    if (line_begins && (c == '.' || c == '\'')) out += "\\&";
    line_begins = c == '\n';
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
  }
  return out;
}

std::string option_text(const CommandOption& option) {
  std::string names;
  for (const std::string& name : option.names) {
    names += (names.empty() ? "\\fB" : ", \\fB") + plain(name) + "\\fR";
  }
  if (!option.value.empty()) {
    names += (names.empty() ? "\\fI" : " \\fI") + plain(option.value) + "\\fR";
  }
  return fmt::format(".TP\n{}\n{}\n", names, plain(option.help));
}

std::string synopsis(const Command& command, const std::string& path) {
  std::string out = fmt::format(".B {}\n", plain(path));
  if (!command.actions.empty()) out += ".I ACTION\n";
  if (!command.options.empty()) out += ".RI [ OPTIONS ]\n";
  for (const CommandOption& argument : command.arguments) {
    out += fmt::format(".I {}\n", plain(argument.value));
  }
  return out;
}

std::string options_of(const Command& command) {
  std::string out;
  for (const CommandOption& argument : command.arguments) out += option_text(argument);
  for (const CommandOption& option : command.options) out += option_text(option);
  return out;
}

// What an action does, and below it its own actions.
std::string section_of(const Command& action, const std::string& path) {
  std::string out = fmt::format(".SS {}\n{}\n.PP\n{}{}", plain(path), plain(action.help),
                                synopsis(action, path), options_of(action));
  if (!action.footer.empty()) out += fmt::format(".PP\n.nf\n{}\n.fi\n", plain(action.footer));
  for (const Command& below : action.actions) out += section_of(below, path + " " + below.name);
  return out;
}

}  // namespace

Result<std::string> manual_page(const Command& program, const std::string& command,
                                std::string_view version) {
  const Command* const subject = command.empty() ? &program : program.find(command);
  if (subject == nullptr)
    return Error(Code::kNotFound, fmt::format("there is no command '{}'", command));
  const std::string path = command.empty() ? program.name : program.name + " " + command;
  const std::string page = command.empty() ? program.name : program.name + "-" + command;
  std::string out = fmt::format(
      ".TH \"{}\" 1 \"\" \"{} {}\" \"User Commands\"\n.SH NAME\n{} \\- {}\n.SH SYNOPSIS\n{}", page,
      program.name, version, plain(page), plain(subject->help), synopsis(*subject, path));
  if (const std::string options = options_of(*subject); !options.empty()) {
    out += ".SH OPTIONS\n" + options;
  }
  if (!subject->actions.empty()) out += command.empty() ? ".SH VERBS\n" : ".SH ACTIONS\n";
  for (const Command& action : subject->actions) {
    out += command.empty() ? fmt::format(".TP\n.BR {}\\-{} (1)\n{}\n", plain(program.name),
                                         plain(action.name), plain(action.help))
                           : section_of(action, path + " " + action.name);
  }
  if (!subject->footer.empty()) {
    out += fmt::format(".SH NOTES\n.nf\n{}\n.fi\n", plain(subject->footer));
  }
  return out;
}

}  // namespace strata::app
