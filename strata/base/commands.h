// The functions that register the program's commands with the parser.
//
// To add a command, write NAME_command.cc with a function add_NAME_command, declare it here and add
// its line to the table in strata/command_line.cc and its name to help_groups.cc. Its footer has an
// example of the command, and of each subcommand: see command_examples.h.
#pragma once

#include <functional>

#include "strata/base/exit_codes.h"

namespace CLI {
class App;
}

namespace strata::app {

// Runs the chosen command after parsing. It prints its own errors, with advice, to standard error.
using CommandAction = std::function<ExitCode()>;

// Describes the command to the parser. Its callback stores what to do into `chosen`, which outlives
// the parsing.
using AddCommand = void (*)(CLI::App& program, CommandAction& chosen);

void add_serve_command(CLI::App& program, CommandAction& chosen);
void add_server_command(CLI::App& program, CommandAction& chosen);
void add_azurite_command(CLI::App& program, CommandAction& chosen);
void add_fake_gcs_command(CLI::App& program, CommandAction& chosen);
void add_bucket_command(CLI::App& program, CommandAction& chosen);
void add_status_command(CLI::App& program, CommandAction& chosen);
void add_health_command(CLI::App& program, CommandAction& chosen);
void add_exec_command(CLI::App& program, CommandAction& chosen);
void add_env_command(CLI::App& program, CommandAction& chosen);
void add_stop_command(CLI::App& program, CommandAction& chosen);
void add_volume_command(CLI::App& program, CommandAction& chosen);
void add_snapshot_command(CLI::App& program, CommandAction& chosen);
void add_instance_command(CLI::App& program, CommandAction& chosen);
void add_drive_command(CLI::App& program, CommandAction& chosen);
void add_move_command(CLI::App& program, CommandAction& chosen);
void add_reset_command(CLI::App& program, CommandAction& chosen);
void add_state_command(CLI::App& program, CommandAction& chosen);
void add_fault_command(CLI::App& program, CommandAction& chosen);
void add_operations_command(CLI::App& program, CommandAction& chosen);
void add_profile_command(CLI::App& program, CommandAction& chosen);
void add_events_command(CLI::App& program, CommandAction& chosen);
void add_key_command(CLI::App& program, CommandAction& chosen);
void add_worker_command(CLI::App& program, CommandAction& chosen);
void add_clock_command(CLI::App& program, CommandAction& chosen);
void add_scrub_command(CLI::App& program, CommandAction& chosen);
void add_account_command(CLI::App& program, CommandAction& chosen);
void add_user_command(CLI::App& program, CommandAction& chosen);
void add_session_command(CLI::App& program, CommandAction& chosen);
void add_explain_access_command(CLI::App& program, CommandAction& chosen);
void add_verify_command(CLI::App& program, CommandAction& chosen);
void add_watch_command(CLI::App& program, CommandAction& chosen);
void add_trace_command(CLI::App& program, CommandAction& chosen);
void add_cost_command(CLI::App& program, CommandAction& chosen);
void add_compare_command(CLI::App& program, CommandAction& chosen);
void add_durability_command(CLI::App& program, CommandAction& chosen);
void add_inspect_command(CLI::App& program, CommandAction& chosen);
void add_crash_test_command(CLI::App& program, CommandAction& chosen);
void add_fault_test_command(CLI::App& program, CommandAction& chosen);
void add_completion_command(CLI::App& program, CommandAction& chosen);
void add_manual_command(CLI::App& program, CommandAction& chosen);
void add_version_command(CLI::App& program, CommandAction& chosen);

// `eval "$(strata env)"` does not see our exit status, and the next line would run on the user's
// own account. This prints lines that hide the user's logins, if there are any, and fail the eval.
void hide_logins_after_failed_env(const CLI::App& env);

}  // namespace strata::app
