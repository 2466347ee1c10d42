// Reads the footers that the commands give to the parser.
#include "strata/base/command_examples.h"

#include <fmt/format.h>

#include "common/base/strings.h"
#include "common/base/user_input.h"

namespace strata::app {

bool CommandExample::calls(std::string_view path) const {
  return (command + " ").find(fmt::format("{} ", path)) != std::string::npos;
}

HelpFooter split_footer(std::string_view footer) {
  HelpFooter out;
  bool in_examples = false;
  while (!footer.empty()) {
    const std::string_view line = take_until(footer, '\n');
    if (line == "Examples:" || line == "Example:") {
      in_examples = true;
    } else if (!in_examples || !line.starts_with("  ")) {
      in_examples = false;
      out.notes.append(line).append("\n");
    } else if (!out.examples.empty() && out.examples.back().command.ends_with('\\')) {
      out.examples.back().command.append("\n").append(line.substr(2));
    } else {
      const std::string_view text = trim_lines(line);
      const std::string_view command = text.substr(0, text.find("  "));
      std::string_view comment = trim_lines(text.substr(command.size()));
      if (comment.starts_with("# ")) comment.remove_prefix(2);
      out.examples.push_back({std::string(command), std::string(comment)});
    }
  }
  return out;
}

}  // namespace strata::app
