// Wraps a command's description into sections of two columns.
#include "strata/base/help_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/strings.h"

namespace strata::app {
namespace {

constexpr size_t kHelpColumns = 100;
// A longer title has its text on the next line.
constexpr size_t kHelpTitleColumnsMax = 26;

struct HelpRow {
  std::string heading;
  std::string title;
  std::string text;
};

// The text is taken to begin at column `indent`, as its further lines do.
std::string wrapped_help(std::string_view text, size_t indent) {
  std::string out;
  size_t column = indent;
  for (const std::string_view word : split(text, ' ')) {
    if (column > indent && column + 1 + word.size() > kHelpColumns) {
      out += "\n" + std::string(indent, ' ');
      column = indent;
    } else if (column > indent) {
      out += ' ';
      ++column;
    }
    out += word;
    column += word.size();
  }
  return out + "\n";
}

std::string help_sections(const std::vector<HelpRow>& rows) {
  size_t width = 0;
  for (const HelpRow& row : rows) {
    if (row.title.size() <= kHelpTitleColumnsMax) width = std::max(width, row.title.size());
  }
  const size_t indent = width + 4;
  std::string out;
  std::string_view heading;
  for (const HelpRow& row : rows) {
    if (row.heading != heading) out += fmt::format("\n{}:\n", row.heading);
    heading = row.heading;
    out += fmt::format("  {:<{}}", row.title, width);
    out += row.title.size() > width ? "\n" + std::string(indent, ' ') : "  ";
    out += wrapped_help(row.text, indent);
  }
  return out;
}

}  // namespace

std::string examples_text(const Command& command, std::string_view indent) {
  size_t width = 0;
  for (const CommandExample& example : command.examples) {
    if (!example.comment.empty()) width = std::max(width, example.command.size());
  }
  std::string out;
  for (const auto& [text, comment] : command.examples) {
    const size_t more = indent.size() + comment.size() + 4;
    const size_t padded = width + more <= kHelpColumns ? width : text.size();
    if (!comment.empty() && padded + more <= kHelpColumns) {
      out += fmt::format("{}{:<{}}  # {}\n", indent, text, padded, comment);
      continue;
    }
    if (!comment.empty()) out += fmt::format("{}# {}\n", indent, comment);
    for (const std::string_view line : split(text, '\n')) {
      out += fmt::format("{}{}\n", indent, line);
    }
  }
  return out;
}

std::string help_text(const Command& command, bool with_rare) {
  std::string out = wrapped_help(command.help, 0) + "\nUsage: " + command.usage() + "\n";
  if (!command.aliases.empty()) {
    out += fmt::format("Aliases: {}\n", fmt::join(command.aliases, ", "));
  }
  std::vector<HelpRow> rows;
  for (const Command& action : command.actions) {
    std::vector<std::string> names = {action.name};
    names.insert(names.end(), action.aliases.begin(), action.aliases.end());
    rows.push_back({action.group, fmt::to_string(fmt::join(names, ", ")), action.help});
  }
  for (const CommandOption& one : command.arguments) {
    rows.push_back({one.group, one.title(), one.help});
  }
  size_t left_out = 0;
  for (const CommandOption& one : command.options) {
    if (one.rare && !with_rare) {
      ++left_out;
    } else {
      rows.push_back({one.group, one.title(), one.help});
    }
  }
  out += help_sections(rows);
  if (left_out > 0) {
    out += fmt::format("\n{} --help-all shows {} more options.\n", command.path, left_out);
  }
  if (!command.examples.empty()) out += "\nExamples:\n" + examples_text(command, "  ");
  if (!command.notes.empty()) out += "\n" + command.notes;
  return out;
}

}  // namespace strata::app
