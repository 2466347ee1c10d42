// The functions that register the program's commands with the parser.
//
// To add a command, write NAME_command.cc with a function add_NAME_command, declare it here and add
// its line to the table in strata/command_line.cc.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "strata/base/exit_codes.h"

namespace CLI {
class App;
}

namespace strata::roof {

// Runs the chosen command after parsing. It prints its own errors, with advice, to standard error.
using VerbAction = std::function<ExitCode()>;

// Describes the command to the parser. Its callback stores what to do into `chosen`, which outlives
// the parsing.
using AddVerb = void (*)(CLI::App& program, VerbAction& chosen);

void add_serve_verb(CLI::App& program, VerbAction& chosen);
void add_server_verb(CLI::App& program, VerbAction& chosen);
void add_azurite_verb(CLI::App& program, VerbAction& chosen);
void add_fake_gcs_verb(CLI::App& program, VerbAction& chosen);
void add_bucket_verb(CLI::App& program, VerbAction& chosen);
void add_status_verb(CLI::App& program, VerbAction& chosen);
void add_health_verb(CLI::App& program, VerbAction& chosen);
void add_volume_verb(CLI::App& program, VerbAction& chosen);
void add_snapshot_verb(CLI::App& program, VerbAction& chosen);
void add_instance_verb(CLI::App& program, VerbAction& chosen);
void add_drive_verb(CLI::App& program, VerbAction& chosen);
void add_move_verb(CLI::App& program, VerbAction& chosen);
void add_reset_verb(CLI::App& program, VerbAction& chosen);
void add_fault_verb(CLI::App& program, VerbAction& chosen);
void add_profile_verb(CLI::App& program, VerbAction& chosen);
void add_events_verb(CLI::App& program, VerbAction& chosen);
void add_key_verb(CLI::App& program, VerbAction& chosen);
void add_worker_verb(CLI::App& program, VerbAction& chosen);
void add_clock_verb(CLI::App& program, VerbAction& chosen);
void add_scrub_verb(CLI::App& program, VerbAction& chosen);
void add_account_verb(CLI::App& program, VerbAction& chosen);
void add_user_verb(CLI::App& program, VerbAction& chosen);
void add_explain_access_verb(CLI::App& program, VerbAction& chosen);
void add_verify_verb(CLI::App& program, VerbAction& chosen);
void add_watch_verb(CLI::App& program, VerbAction& chosen);
void add_trace_verb(CLI::App& program, VerbAction& chosen);
void add_cost_verb(CLI::App& program, VerbAction& chosen);
void add_compare_verb(CLI::App& program, VerbAction& chosen);
void add_durability_verb(CLI::App& program, VerbAction& chosen);
void add_inspect_verb(CLI::App& program, VerbAction& chosen);
void add_crash_test_verb(CLI::App& program, VerbAction& chosen);
void add_completion_verb(CLI::App& program, VerbAction& chosen);
void add_manual_verb(CLI::App& program, VerbAction& chosen);
void add_version_verb(CLI::App& program, VerbAction& chosen);

}  // namespace strata::roof
