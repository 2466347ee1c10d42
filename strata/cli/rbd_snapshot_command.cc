// strata volume rbd-snapshot: the snapshots that Ceph keeps with a volume.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"

namespace strata::app {
namespace {

std::string rbd_snapshots_text(const nlohmann::json& response) {
  const nlohmann::json all = response.value("snapshots", nlohmann::json::array());
  if (all.empty()) return "no RBD snapshots\n";
  std::string out = fmt::format("{:<40} {:>10}  {}\n", "NAME", "SIZE", "CREATED");
  for (const nlohmann::json& one : all) {
    out += fmt::format("{:<40} {:>10}  {}\n", one.value("name", ""),
                       format_size(one.value("size_bytes", uint64_t{0})),
                       utc_time(one.value("created_ms", int64_t{0})));
  }
  return out;
}

ExitCode rbd_snapshot(const VolumeArguments& arguments) {
  if (arguments.other.empty() != (arguments.action == "list")) {
    return report_usage(
        Error(Code::kInvalidArgument,
              "create, delete and rollback take the name of a snapshot, list none"));
  }
  nlohmann::json request = {{"action", arguments.action}};
  if (!arguments.other.empty()) request["snapshot"] = arguments.other;
  // A rollback rewrites all changed data, which can take long.
  constexpr std::chrono::hours kLong{24};
  const Result<nlohmann::json> response =
      call_server(arguments.data, "POST", volume_target(arguments.name) + "/rbd-snapshot",
                  codec::dump_json(request), kLong);
  if (!response.ok()) return report(response.error());
  const Reader reader = arguments.json ? Reader::kProgram : Reader::kPerson;
  return print_response(*response, reader, [&](const nlohmann::json& value) {
    return arguments.json ? codec::dump_json(value, 2) + "\n" : rbd_snapshots_text(value);
  });
}

}  // namespace

void add_rbd_snapshot_action(CLI::App& command, const SharedVolumeArguments& arguments,
                             CommandAction& chosen) {
  CLI::App* action =
      add_action(command, "rbd-snapshot",
                 "Snapshots that Ceph keeps with a volume: create, list, delete, rollback",
                 arguments, chosen, rbd_snapshot);
  action->add_option("ACTION", arguments->action, "create, list, delete or rollback")
      ->required()
      ->transform(one_of({"create", "list", "delete", "rollback"}));
  add_volume_name(*action, arguments);
  action->add_option("SNAPSHOT", arguments->other, "Name of the snapshot");
  add_json_flag(*action, arguments);
}

}  // namespace strata::app
