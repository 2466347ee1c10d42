// The table of commands, argument rewriting, and usage errors.
#include "strata/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <sstream>

#include "strata/base/command_tree.h"
#include "strata/base/terminal.h"
#include "strata/base/verbs.h"
#include "strata/base/version.h"
#include "strata/serve/emulator_commands.h"

namespace strata::roof {
namespace {

// The order in which --help shows them.
constexpr auto kVerbs = std::to_array<AddVerb>({
    add_serve_verb,      add_server_verb,  add_status_verb,         add_health_verb,
    add_bucket_verb,     add_volume_verb,  add_snapshot_verb,       add_drive_verb,
    add_key_verb,        add_worker_verb,  add_scrub_verb,          add_verify_verb,
    add_account_verb,    add_user_verb,    add_explain_access_verb, add_compare_verb,
    add_crash_test_verb, add_inspect_verb, add_durability_verb,     add_completion_verb,
    add_manual_verb,     add_move_verb,    add_instance_verb,       add_azurite_verb,
    add_fake_gcs_verb,   add_trace_verb,   add_cost_verb,           add_reset_verb,
    add_clock_verb,      add_fault_verb,   add_profile_verb,        add_watch_verb,
    add_events_verb,     add_version_verb,
});

constexpr const char* kFooter =
    "Examples:\n"
    "  strata serve                          everything on 127.0.0.1, data in ./strata-data\n"
    "  strata status                         what the server of ./strata-data is doing\n"
    "  strata volume create db 10G           a volume, served as the NBD export 'db'\n"
    "  strata help serve                     the options of one command\n"
    "\n"
    "Exit status: 0 done, 1 failed, 2 wrong usage or configuration, 3 no server answers,\n"
    "4 the data folder is in use by another server.";

// `strata help COMMAND` is `strata COMMAND --help`, and `strata help` is `strata --help`.
void rewrite_help(std::vector<std::string>& arguments) {
  if (arguments.empty() || arguments.front() != "help") return;
  arguments.erase(arguments.begin());
  arguments.emplace_back("--help");
}

// Commands of containers that were written for another server's image.
void rewrite_other_programs(std::vector<std::string>& arguments) {
  if (arguments.empty()) return;
  if (arguments.front() == "minio") {
    arguments.erase(arguments.begin());
  } else if (is_fake_gcs_flag(arguments.front())) {
    arguments.insert(arguments.begin(), "fake-gcs-server");
  }
}

}  // namespace

ExitCode run_command_line(std::vector<std::string> arguments) {
  VerbAction chosen;
  CLI::App program("An S3-compatible object server and a block-volume server in one program.",
                   "strata");
  program.set_version_flag("--version", std::string("strata ") + std::string(kVersion));
  program.require_subcommand(1);
  program.footer(kFooter);
  for (const AddVerb add : kVerbs) add(program, chosen);
  program.add_subcommand("help", "Show the options of a command: strata help COMMAND");
  rewrite_other_programs(arguments);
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
  } catch (const CLI::CallForHelp& request) {
    (void)program.exit(request);
    return ExitCode::kOk;
  } catch (const CLI::CallForAllHelp& request) {
    (void)program.exit(request);
    return ExitCode::kOk;
  } catch (const CLI::CallForVersion& request) {
    (void)program.exit(request);
    return ExitCode::kOk;
  } catch (const CLI::ParseError& error) {
    const std::optional<std::string> advice = advise_on_verb(describe(program), words);
    print_error(advice.value_or(error.what()));
    print_note("Try: strata --help");
    return ExitCode::kUsage;
  }
  return chosen ? chosen() : ExitCode::kUsage;
}

}  // namespace strata::roof
