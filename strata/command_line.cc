// The table of commands, argument rewriting, and usage errors.
#include "strata/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <optional>

#include "common/base/strings.h"
#include "strata/base/command_aliases.h"
#include "strata/base/command_tree.h"
#include "strata/base/commands.h"
#include "strata/base/help_text.h"
#include "strata/base/suggestions.h"
#include "strata/base/terminal.h"
#include "strata/base/version.h"
#include "strata/serve/emulator_arguments.h"
#include "strata/serve/minio_arguments.h"
#include "strata/serve/minio_output.h"
#include "strata/serve/program_names.h"

namespace strata::app {
namespace {

struct CommandEntry {
  std::string_view names;  // of the commands that `add` declares, with spaces between
  AddCommand add;
};

// base/help_groups.cc has the order of the help.
constexpr auto kCommands = std::to_array<CommandEntry>({
    {"serve", add_serve_command},
    {"server", add_server_command},
    {"exec", add_exec_command},
    {"env", add_env_command},
    {"stop", add_stop_command},
    {"status", add_status_command},
    {"health", add_health_command},
    {"bucket", add_bucket_command},
    {"volume", add_volume_command},
    {"snapshot", add_snapshot_command},
    {"drive", add_drive_command},
    {"key", add_key_command},
    {"worker", add_worker_command},
    {"scrub", add_scrub_command},
    {"verify", add_verify_command},
    {"account", add_account_command},
    {"user", add_user_command},
    {"explain-access", add_explain_access_command},
    {"compare", add_compare_command},
    {"crash-test crash-test-subprocess", add_crash_test_command},
    {"fault-test", add_fault_test_command},
    {"inspect", add_inspect_command},
    {"durability", add_durability_command},
    {"completion", add_completion_command},
    {"manual", add_manual_command},
    {"move", add_move_command},
    {"instance", add_instance_command},
    {"azurite azurite-blob", add_azurite_command},
    {"fake-gcs-server", add_fake_gcs_command},
    {"trace", add_trace_command},
    {"cost", add_cost_command},
    {"reset", add_reset_command},
    {"clock", add_clock_command},
    {"fault", add_fault_command},
    {"profile", add_profile_command},
    {"watch", add_watch_command},
    {"events", add_events_command},
    {"operations", add_operations_command},
    {"version", add_version_command},
    {"session", add_session_command},
    {"state", add_state_command},
});

constexpr const char* kProgramDescription =
    "Strata is a storage emulator: S3, Google Cloud Storage, Azure Blob Storage and block volumes.";

constexpr const char* kProgramFooter =
    "Examples:\n"
    "  strata serve                  everything on 127.0.0.1, data in ./strata-data\n"
    "  strata exec -- npm test       a command with a temporary server of its own\n"
    "  strata bucket create photos   a bucket, served by all three object APIs\n"
    "  strata volume create db 10G   a volume, served over NBD as 'db'\n"
    "  strata help volume create     the options and examples of one command\n"
    "--data DIR, --config FILE and --json may also come before a command that takes them.\n"
    "Exit status: 0 done, 1 failed, 2 wrong usage or configuration, 3 no server responds,\n"
    "4 the data folder is in use by another server.";

// Declaring all commands takes longer than most of them run, so this declares only the one that the
// arguments name, if it needs no others.
void add_commands(CLI::App& program, CommandAction& chosen,
                  const std::vector<std::string>& arguments) {
  const std::string wanted = arguments.empty() ? "" : arguments.front();
  if (wanted == "--version" && arguments.size() == 1) return;
  const bool describes_all = wanted == "completion" || wanted == "manual";
  for (const auto& [names, add] : kCommands) {
    if (describes_all || !has_word(names, wanted)) continue;
    add(program, chosen);
    return;
  }
  for (const CommandEntry& command : kCommands) command.add(program, chosen);
  CLI::App* help = program.add_subcommand("help", "Show the options and examples of a command");
  help->add_option("COMMAND")->description("A command, with or without one of its subcommands");
  help->footer("Examples:\n  strata help serve\n  strata help volume resize");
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

// How far the parser got in the tree of commands.
struct ParsedCommand {
  const Command* command;  // the last one that is not hidden
  // The first word that it could not use: where a subcommand belongs, or an unknown option.
  std::optional<std::string> unknown;
};

ParsedCommand parsed_command(const CLI::App& program, const Command& tree,
                             const std::vector<std::string>& words) {
  const CLI::App* parser = &program;
  const Command* command = &tree;
  for (size_t depth = 0;; ++depth) {
    // After a right subcommand, what is left here came from behind it.
    const bool leads_on = depth < words.size() && command->find(words[depth]) != nullptr;
    for (const std::string& word : parser->remaining()) {
      if (word == "--" || (leads_on && command->needs_action)) break;
      const bool is_option = word.size() > 1 && word[0] == '-' && !is_digit(word[1]);
      if (is_option || (!command->actions.empty() && !leads_on)) return {command, word};
    }
    if (parser->get_subcommands().empty()) return {command, std::nullopt};
    parser = parser->get_subcommands().front();
    const Command* const below = command->find(parser->get_name());
    if (below == nullptr) return {command, std::nullopt};
    command = below;
  }
}

ExitCode report_wrong_usage(const Command& command, std::string_view message) {
  print_error(message);
  const std::string help = command.path + " --help";
  if (message.find(help) == std::string_view::npos) print_note("Try: " + help);
  return ExitCode::kUsage;
}

// Prints the help or the version that was asked for, or else what is wrong.
ExitCode report_parse_end(const CLI::App& program, const CLI::ParseError& end,
                          const std::vector<std::string>& words) {
  if (end.get_name() == "CallForVersion") {
    print_exact(std::string(end.what()) + "\n");
    return ExitCode::kOk;
  }
  const Command tree = describe(program);
  const auto [command, unknown] = parsed_command(program, tree, words);
  if (unknown && !unknown->starts_with('-')) {
    return report_wrong_usage(*command, advise_on_command(*command, *unknown));
  }
  const bool asked = end.get_exit_code() == 0;
  if (unknown && !asked) return report_wrong_usage(*command, advise_on_option(*command, *unknown));
  if (!asked && !(command->needs_action && end.what() == std::string("A subcommand is required"))) {
    return report_wrong_usage(*command, end.what());
  }
  print_help(help_text(*command, end.get_name() == "CallForAllHelp"), asked);
  return asked ? ExitCode::kOk : ExitCode::kUsage;
}

// Parsing sets `chosen`.
ExitCode parse_and_run(CLI::App& program, const CommandAction& chosen,
                       const std::vector<std::string>& arguments, CommandLineMode mode) {
  std::vector<std::string> reversed(arguments.rbegin(), arguments.rend());  // as CLI11 wants them
  try {
    program.parse(reversed);
  } catch (const CLI::ParseError& end) {
    return report_parse_end(program, end, arguments);
  }
  if (!chosen) return ExitCode::kUsage;
  return mode == CommandLineMode::kRun ? chosen() : ExitCode::kOk;
}

}  // namespace

ExitCode run_command_line(std::vector<std::string> arguments, CommandLineMode mode) {
  CommandAction chosen;
  CLI::App program(kProgramDescription, "strata");
  program.set_help_flag("-h,--help", "Print this help");
  if (!linked_name().empty()) arguments.emplace(arguments.begin(), linked_name());
  if (!arguments.empty() && arguments.front() == "minio") {
    program.set_version_flag("-v,--version", minio_version());
  } else {
    program.set_version_flag("--version", std::string("strata ") + std::string(kVersion));
  }
  program.get_version_ptr()->description("Print the version");
  program.require_subcommand(1);
  rewrite_other_programs(arguments);
  std::vector<std::string> common_options = take_common_options(arguments, 0);
  rewrite_help(arguments);
  add_commands(program, chosen, arguments);
  program.footer(kProgramFooter);  // only now, or the commands would inherit it
  add_aliases(program);
  insert_common_options(program, std::move(common_options), arguments);
  const ExitCode status = parse_and_run(program, chosen, arguments, mode);
  if (status != ExitCode::kOk && mode == CommandLineMode::kRun) {
    for (const CLI::App* command : program.get_subcommands()) {
      if (command->get_name() == "env") hide_logins_after_failed_env(*command);
    }
  }
  return status;
}

}  // namespace strata::app
