// Chooses what gets colour in the commands' output. The commands write plain text, so a pipe and a
// terminal get the same words.
#pragma once

#include <string>
#include <string_view>

namespace strata::app {

// One line, escaped already, with colour on a table's heading, a result, a warning, or the status
// of a traced request.
[[nodiscard]] std::string highlight_result(std::string_view line);

// One line of help, in bold if it is a heading.
[[nodiscard]] std::string highlight_help(std::string_view line);

}  // namespace strata::app
