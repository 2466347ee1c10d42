// Renders the command tree as troff.
#include "strata/cli/manual.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "strata/base/help_text.h"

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

std::string synopsis(const Command& command) {
  std::string out = fmt::format("\\fB{}\\fR{}\n", plain(command.path),
                                plain(command.usage().substr(command.path.size())));
  if (command.aliases.empty()) return out;
  return out + fmt::format(".br\nAliases: {}\n", fmt::join(command.aliases, ", "));
}

std::string unfilled(const std::string& lines) {
  return lines.empty() ? "" : fmt::format(".PP\n.nf\n{}.fi\n", plain(lines));
}

std::string options_of(const Command& command) {
  std::string out;
  for (const CommandOption& argument : command.arguments) out += option_text(argument);
  for (const CommandOption& option : command.options) out += option_text(option);
  return out;
}

// What a subcommand does. The parent's notes are on the page already.
std::string section_of(const Command& action, const Command& parent) {
  return fmt::format(".SS {}\n{}\n.PP\n{}{}{}{}", plain(action.path), plain(action.help),
                     synopsis(action), options_of(action), unfilled(examples_text(action, "  ")),
                     action.notes == parent.notes ? "" : unfilled(action.notes));
}

std::string commands_of(const Command& program) {
  std::string out;
  std::string_view group;
  for (const Command& command : program.actions) {
    if (command.group != group) out += fmt::format(".SS {}\n", plain(command.group));
    group = command.group;
    out += fmt::format(".TP\n.BR {}\\-{} (1)\n{}\n", plain(program.name), plain(command.name),
                       plain(command.help));
  }
  return out;
}

}  // namespace

Result<std::string> manual_page(const Command& program, const std::string& command,
                                std::string_view version) {
  const Command* const subject = command.empty() ? &program : program.find(command);
  if (subject == nullptr)
    return Error(Code::kNotFound, fmt::format("there is no command '{}'", command));
  const std::string page = command.empty() ? program.name : program.name + "-" + command;
  std::string out = fmt::format(
      ".TH \"{}\" 1 \"\" \"{} {}\" \"User Commands\"\n.SH NAME\n{} \\- {}\n.SH SYNOPSIS\n{}", page,
      program.name, version, plain(page), plain(subject->help), synopsis(*subject));
  if (const std::string options = options_of(*subject); !options.empty()) {
    out += ".SH OPTIONS\n" + options;
  }
  if (command.empty()) {
    out += ".SH COMMANDS\n" + commands_of(program);
  } else if (!subject->actions.empty()) {
    out += ".SH SUBCOMMANDS\n";
    for (const Command& action : subject->actions) out += section_of(action, *subject);
  }
  out += ".SH EXAMPLES\n" + unfilled(examples_text(*subject, ""));
  if (!subject->notes.empty()) out += ".SH NOTES\n" + unfilled(subject->notes);
  return out;
}

}  // namespace strata::app
