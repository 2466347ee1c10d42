// Guards against values that CLI11 would take with another meaning than they were typed with.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace strata::app {

// For all of the command's options and arguments, also those added later:
// - An empty value is refused. It comes from an unset shell variable, and would select the default.
// - A number without a sign cannot be negative, and a leading zero does not make it octal.
// may_be_empty: names such as "--prefix", separated by spaces. A later call replaces an earlier.
void check_values(CLI::App& command, std::string may_be_empty = {});

}  // namespace strata::app
