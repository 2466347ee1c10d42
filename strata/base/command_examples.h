// Splits the footer of a command's help into notes and examples.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace strata::app {

struct CommandExample {
  std::string command;  // for a shell; it has several lines if these end with a backslash
  std::string comment;  // may be empty

  // path: as in "strata volume create".
  [[nodiscard]] bool calls(std::string_view path) const;
};

struct HelpFooter {
  std::string notes;  // lines, each with its line break
  std::vector<CommandExample> examples;
};

// The examples are the indented lines after "Examples:" or "Example:". Two spaces or more separate
// a command from its comment.
[[nodiscard]] HelpFooter split_footer(std::string_view footer);

}  // namespace strata::app
