// strata state: save the data of a server that runs with --testing, and return to it.
#include <filesystem>

#include "common/base/plural.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/routes/states.h"

namespace strata::app {
namespace {

struct StateArguments : ClientArguments {
  std::string name;
  std::string file;
};

constexpr const char* kStateFooter =
    "A state has all that `strata reset` erases, and outlasts resets and restarts.\n"
    "Examples:\n"
    "  strata state save loaded\n"
    "  strata state restore loaded\n"
    "  strata state save loaded --to loaded.state\n"
    "  strata state restore loaded --from loaded.state\n"
    "  strata state list\n"
    "  strata state remove loaded\n"
    "More: docs/reference/testing-api.md";

constexpr const char* kStateRow = "{:<24}  {:<20}  {:>7}  {:>9}\n";
// Files and volumes are copied within the call.
constexpr std::chrono::hours kStateTimeout{6};

ExitCode call_for_state(const StateArguments& arguments, const decltype(routes::kSaveState)& route,
                        std::string_view done) {
  routes::StateRequest request{arguments.name};
  if (!arguments.file.empty()) {
    std::error_code failed;
    const std::filesystem::path whole = std::filesystem::absolute(arguments.file, failed);
    if (!failed) request.file = std::filesystem::weakly_canonical(whole, failed);
    if (failed) return report_failure(errno_error(failed.value(), arguments.file));
  }
  const auto text = [done](const routes::SavedState& state) {
    return fmt::format("state {} {}, with {} in {}\n", state.name, done,
                       count_of(state.objects, "object"), count_of(state.buckets, "bucket"));
  };
  return call_and_print(arguments, route, request, text, kStateTimeout);
}

ExitCode save_state(const StateArguments& arguments) {
  return call_for_state(arguments, routes::kSaveState, "saved");
}

ExitCode restore_state(const StateArguments& arguments) {
  return call_for_state(arguments, routes::kRestoreState, "restored");
}

ExitCode list_states(const StateArguments& arguments) {
  return call_and_print(arguments, routes::kListStates, {}, [](const routes::SavedStateList& all) {
    std::string out = fmt::format(kStateRow, "STATE", "SAVED", "BUCKETS", "OBJECTS");
    for (const routes::SavedState& one : all.states) {
      out +=
          one.damage.empty()
              ? fmt::format(kStateRow, one.name, utc_time(one.saved_ms), one.buckets, one.objects)
              : fmt::format("{:<24}  cannot be restored: {}\n", one.name, one.damage);
    }
    return out;
  });
}

ExitCode remove_state(const StateArguments& arguments) {
  return call_and_print(arguments, routes::kRemoveState, {arguments.name}, [&](gateway::Empty) {
    return lines("state {} removed\n", arguments.name);
  });
}

}  // namespace

void add_state_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<StateArguments> group(
      program, chosen, "state", "Save the data of a server with --testing, and return to it",
      kStateFooter);
  const auto with_name = [&group](CLI::App* action) {
    action->add_option("NAME", group.arguments->name, "Name of the state")->required();
    return action;
  };
  with_name(group.add("save", "Save the current state; it replaces a saved state of the same name",
                      save_state))
      ->add_option("--to", group.arguments->file,
                   "Also write it to this file, with its secret keys")
      ->type_name("FILE");
  with_name(group.add("restore", "Replace all data by a saved state", restore_state))
      ->add_option("--from", group.arguments->file, "First load the state from this file")
      ->type_name("FILE");
  group.add("list", "List the saved states", list_states);
  with_name(group.add("remove", "Remove a saved state, and free its space", remove_state));
}

}  // namespace strata::app
