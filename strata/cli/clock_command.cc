// strata clock: show or advance the server's clock.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/base/control_paths.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct ClockArguments {
  std::string data;
  std::optional<std::string> advance;
  bool json = false;
};

std::string clock_text(const nlohmann::json& response) {
  const auto offset = response.value("offset_seconds", int64_t{0});
  return fmt::format("{}, {}\n", response.value("now", ""),
                     offset == 0 ? "the real time" : duration_text(offset * 1000) + " ahead");
}

ExitCode run_clock_command(const ClockArguments& asked) {
  if (!asked.advance)
    return call_and_print(asked.data, "GET", kClockPath, "", asked.json, clock_text);
  const std::string body = codec::dump_json({{"advance", *asked.advance}});
  return call_and_print(asked.data, "POST", kClockPath, body, asked.json, clock_text,
                        std::chrono::hours(1));
}

}  // namespace

void add_clock_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("clock", "Show or advance the time that dates objects");
  command->footer(
      "Advancing needs `strata serve --testing`, and cannot be undone: see\n"
      "docs/reference/time.md.\n"
      "Examples:\n"
      "  strata clock\n"
      "  strata clock advance 40d");
  const auto arguments = std::make_shared<ClockArguments>();
  make_client_command(*command, arguments, chosen, run_clock_command);
  add_json_flag(*command, arguments);
  CLI::App* advance = command->add_subcommand("advance", "Move it on, and do all that becomes due");
  advance->add_option("duration", arguments->advance, "As in 90s, 5h or 40d")->required();
  advance->fallthrough();
}

}  // namespace strata::app
