// The table of commands, argument rewriting, and usage errors.
#include "strata/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <sstream>

#include "strata/base/command_tree.h"
#include "strata/base/commands.h"
#include "strata/base/terminal.h"
#include "strata/base/version.h"
#include "strata/serve/emulator_arguments.h"
#include "strata/serve/minio_arguments.h"
#include "strata/serve/minio_output.h"
#include "strata/serve/program_names.h"

namespace strata::app {
namespace {

// The order in which --help shows them.
constexpr auto kCommands = std::to_array<AddCommand>({
    add_serve_command,    add_server_command,     add_exec_command,
    add_env_command,      add_stop_command,       add_status_command,
    add_health_command,   add_bucket_command,     add_volume_command,
    add_snapshot_command, add_drive_command,      add_key_command,
    add_worker_command,   add_scrub_command,      add_verify_command,
    add_account_command,  add_user_command,       add_explain_access_command,
    add_compare_command,  add_crash_test_command, add_fault_test_command,
    add_inspect_command,  add_durability_command, add_completion_command,
    add_manual_command,   add_move_command,       add_instance_command,
    add_azurite_command,  add_fake_gcs_command,   add_trace_command,
    add_cost_command,     add_reset_command,      add_clock_command,
    add_fault_command,    add_profile_command,    add_watch_command,
    add_events_command,   add_operations_command, add_version_command,
});

constexpr const char* kFooter =
    "Examples:\n"
    "  strata serve                          everything on 127.0.0.1, data in ./strata-data\n"
    "  strata exec -- npm test               a command with a temporary server of its own\n"
    "  strata status                         what the server of ./strata-data is doing\n"
    "  strata volume create db 10G           a volume, served as the NBD export 'db'\n"
    "  strata help serve                     the options of one command\n"
    "\n"
    "Exit status: 0 done, 1 failed, 2 wrong usage or configuration, 3 no server answers,\n"
    "4 the data folder is in use by another server.";

// Declaring every option takes a tenth of a server's start, so this stops at the wanted command.
void add_commands(CLI::App& program, CommandAction& chosen, const std::string& wanted) {
  const bool describes_all = wanted == "completion" || wanted == "manual";
  const auto is_wanted = [&](CLI::App* command) { return command->get_name() == wanted; };
  for (const AddCommand add : kCommands) {
    add(program, chosen);
    if (!describes_all && !program.get_subcommands(is_wanted).empty()) return;
  }
  program.add_subcommand("help", "Show the options of a command: strata help COMMAND");
}

// `strata help COMMAND` is `strata COMMAND --help`, and `strata help` is `strata --help`.
void rewrite_help(std::vector<std::string>& arguments) {
  if (arguments.empty() || arguments.front() != "help") return;
  arguments.erase(arguments.begin());
  arguments.emplace_back("--help");
}

// Accepts container command lines that were written for another server's image.
void rewrite_other_programs(std::vector<std::string>& arguments) {
  if (arguments.empty()) return;
  if (arguments.front() == "minio") {
    arguments.erase(arguments.begin());
  } else if (is_fake_gcs_flag(arguments.front())) {
    arguments.insert(arguments.begin(), "fake-gcs-server");
  }
  normalize_minio_arguments(arguments);
}

}  // namespace

ExitCode run_command_line(std::vector<std::string> arguments) {
  CommandAction chosen;
  CLI::App program("An S3-compatible object server and a block-volume server in one program.",
                   "strata");
  if (!linked_name().empty()) arguments.emplace(arguments.begin(), linked_name());
  if (!arguments.empty() && arguments.front() == "minio") {
    program.set_version_flag("-v,--version", minio_version());
  } else {
    program.set_version_flag("--version", std::string("strata ") + std::string(kVersion));
  }
  program.require_subcommand(1);
  program.footer(kFooter);
  rewrite_other_programs(arguments);
  add_commands(program, chosen, arguments.empty() ? "" : arguments.front());
  if (arguments.empty()) {
    std::istringstream help(program.help());
    for (std::string line; std::getline(help, line);) print_note(line);
    return ExitCode::kUsage;
  }
  rewrite_help(arguments);
  const std::vector<std::string> words = arguments;
  std::reverse(arguments.begin(), arguments.end());  // as CLI11 wants them
  try {
    program.parse(arguments);
  } catch (const CLI::Success& request) {  // help or the version
    (void)program.exit(request);
    return ExitCode::kOk;
  } catch (const CLI::ParseError& error) {
    const std::optional<std::string> advice = suggest_correction(describe(program), words);
    print_error(advice.value_or(error.what()));
    print_note("Try: strata --help");
    return ExitCode::kUsage;
  }
  return chosen ? chosen() : ExitCode::kUsage;
}

}  // namespace strata::app
