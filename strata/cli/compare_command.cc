// `strata compare` is a Python package, bench/compare, because all that it does is start other
// programs and read their numbers. This command finds it and execs it.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "strata/base/commands.h"
#include "strata/base/comparison_package.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

// Execs the comparison; returns only on failure.
ExitCode become_comparison(const std::vector<std::string>& arguments) {
  const Result<std::string> folder = comparison_package();
  const Result<std::string> python = comparison_python();
  if (!folder.ok() || !python.ok()) {
    print_error((folder.ok() ? python : folder).error().message);
    return ExitCode::kFailed;
  }
  std::vector<std::string> words = {*python, "-m", "bench.compare", "--strata", own_program()};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  // PYTHONSAFEPATH keeps Python from importing modules from the working directory.
  if (setenv("PYTHONPATH", folder->c_str(), 1) == 0 && setenv("PYTHONSAFEPATH", "1", 1) == 0) {
    execv(python->c_str(), pointers.data());
  }
  const std::error_code error(errno, std::generic_category());
  print_error(fmt::format("{} could not be started: {}", *python, error.message()));
  return ExitCode::kFailed;
}

}  // namespace

void add_compare_command(CLI::App& program, CommandAction& chosen) {
  auto* command = program.add_subcommand(
      "compare", "Run the same fio jobs on objects and on a volume, and report which suits each");
  command->footer(
      "`strata compare --help` lists its options; docs/reference/compare.md explains the report.\n"
      "Examples:\n  strata compare --quick\n  strata compare --quick --job my.fio");
  // Its options, --help too, are the comparison's own.
  command->set_help_flag();
  command->prefix_command();
  command->callback([&chosen, command] {
    chosen = [arguments = command->remaining()] { return become_comparison(arguments); };
  });
}

}  // namespace strata::app
