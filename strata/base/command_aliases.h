// Other spellings of a command line that mean the same: `ls` for `list`, `--data` before the
// command.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace strata::app {

// Lets the subcommands of the program's commands take their usual other names, where no sibling has
// that name.
void add_aliases(CLI::App& program);

// Removes --data, --config and --json, with their values, from `at` up to the first other word.
// Returns what it removed.
[[nodiscard]] std::vector<std::string> take_common_options(std::vector<std::string>& words,
                                                           size_t at);

// Puts those options, and any that stand before the subcommand, behind the command's last name.
// `words` begins with a command; they are dropped if that is unknown or lacks its subcommand.
void insert_common_options(const CLI::App& program, std::vector<std::string> options,
                           std::vector<std::string>& words);

}  // namespace strata::app
