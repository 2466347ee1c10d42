// strata drive: list, add, drain, replace and return drives.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "strata/base/control_paths.h"
#include "strata/base/drive_list.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/offline/salvage_command.h"

namespace strata::app {
namespace {

struct DriveArguments {
  std::string data;
  std::string drive;
  std::string path;
  bool json = false;
};
using SharedDriveArguments = std::shared_ptr<DriveArguments>;

constexpr const char* kDriveFooter =
    "A DRIVE is its id, the first digits of it, or its path, as `strata drive list` shows them.\n"
    "Data moves in the background while the server serves: `strata drive list` shows how far it\n"
    "is, `strata worker rate resync 50M` slows it down. One move at a time; a restart in between\n"
    "goes on with it. docs/guides/drives.md says which of these to use when.\n"
    "Examples:\n"
    "  strata drive list\n"
    "  strata drive add /mnt/disk4/strata\n"
    "  strata drive replace /mnt/disk2/strata /mnt/disk5/strata\n"
    "  strata drive return /mnt/disk2/strata\n"
    "  strata drive drain 3f2a91c0\n"
    "  strata drive salvage /mnt/disk2/strata /mnt/disk5/strata    # with the server stopped\n"
    "  strata drive accept-loss 3f2a91c0    # of one that is gone, with the only copies of things";

std::string drives_text(const nlohmann::json& response) {
  std::string out =
      fmt::format("{:<12} {:>10} {:>10}  {:<28} {}\n", "ID", "SIZE", "FREE", "PATH", "STATE");
  for (const nlohmann::json& drive : response.value("drives", nlohmann::json::array())) {
    const std::string path = drive.value("path", "");
    out += fmt::format("{:<12} {:>10} {:>10}  {} {}\n", drive.value("id", "").substr(0, 12),
                       format_size(drive.value("capacity_bytes", uint64_t{0})),
                       format_size(drive.value("available_bytes", uint64_t{0})),
                       pad_to_columns(path.empty() ? "-" : path, 28), drive.value("state", ""));
  }
  const uint32_t replicas = response.value("replicas", 0U);
  out += fmt::format("{} {} of everything", replicas, replicas == 1 ? "copy" : "copies");
  out += response.value("durability", "strict") == "relaxed"
             ? "; relaxed: a success is flushed within 1 s\n"
             : "\n";
  return out;
}

// An id is passed as it is; a path is made absolute.
std::string drive_name(const std::string& given) {
  const bool is_id = given.find_first_not_of("0123456789abcdef") == std::string::npos;
  return is_id ? given : absolute_path(given);
}

ExitCode list_drives(const DriveArguments& arguments) {
  return call_and_print(arguments.data, "GET", kDrivesPath, "", arguments.json, drives_text);
}

// Sends the action and prints what happens next.
ExitCode send_drive_action(const DriveArguments& arguments, const nlohmann::json& request,
                           const std::string& what) {
  const auto text = [&](const nlohmann::json& drives) {
    std::string out = lines("{}; `strata drive list` shows how far it is\n", what);
    if (drives.value("remembered", false)) {
      out += lines(
          "{} is remembered in the data folder: the next start finds it without "
          "--drive\n",
          request.value("path", ""));
    }
    return out;
  };
  return call_and_print(arguments.data, "POST", kDrivesPath, codec::dump_json(request),
                        arguments.json, text);
}

ExitCode add_drive(const DriveArguments& arguments) {
  const std::string path = absolute_path(arguments.path);
  return send_drive_action(arguments, {{"action", "add"}, {"path", path}}, path + " joins");
}

ExitCode drain_drive(const DriveArguments& arguments) {
  const std::string drive = drive_name(arguments.drive);
  return send_drive_action(arguments, {{"action", "drain"}, {"drive", drive}},
                           drive + " is being emptied and leaves when nothing is on it any more");
}

ExitCode replace_drive(const DriveArguments& arguments) {
  const std::string drive = drive_name(arguments.drive);
  const std::string path = absolute_path(arguments.path);
  return send_drive_action(arguments, {{"action", "replace"}, {"drive", drive}, {"path", path}},
                           fmt::format("{} takes the place of {}", path, drive));
}

ExitCode return_drive(const DriveArguments& arguments) {
  const std::string path = absolute_path(arguments.path);
  return send_drive_action(arguments, {{"action", "return"}, {"path", path}}, path + " comes back");
}

ExitCode accept_loss(const DriveArguments& arguments) {
  const std::string drive = drive_name(arguments.drive);
  const auto text = [&](const nlohmann::json& response) {
    for (const nlohmann::json& one : response.value("drives", nlohmann::json::array())) {
      const bool named = one.value("path", "") == drive || one.value("id", "").starts_with(drive);
      if (named && one.value("in_service", false)) {
        return lines("the move goes on; `strata drive list` shows whether it waits again\n");
      }
    }
    return lines(
        "{} is given up, and what only it had is lost; `strata drive list` says what may be done "
        "with its place\n",
        drive);
  };
  const nlohmann::json request = {{"action", "accept_loss"}, {"drive", drive}};
  return call_and_print(arguments.data, "POST", kDrivesPath, codec::dump_json(request),
                        arguments.json, text);
}

CLI::App* add_drive_action(CLI::App& command, const char* name, const char* help,
                           const SharedDriveArguments& arguments, CommandAction& chosen,
                           ExitCode (*run)(const DriveArguments&)) {
  CLI::App* action = add_action(command, name, help, arguments, chosen, run);
  add_json_flag(*action, arguments);
  return action;
}

}  // namespace

void add_drive_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "drive",
      "List, add, drain and replace drives, bring them back, give them up or salvage them");
  command->require_subcommand(1);
  command->footer(kDriveFooter);
  const auto arguments = std::make_shared<DriveArguments>();
  (void)add_drive_action(*command, "list", "List the drives", arguments, chosen, list_drives);
  CLI::App* add = add_drive_action(*command, "add", "Make an empty folder one more drive",
                                   arguments, chosen, add_drive);
  add->add_option("PATH", arguments->path, "Folder of the new drive")->required();
  CLI::App* drain =
      add_drive_action(*command, "drain",
                       "Move everything off a drive, and let it go; also gives up an add "
                       "or replace under way",
                       arguments, chosen, drain_drive);
  drain->add_option("DRIVE", arguments->drive, "Id or path of the drive")->required();
  CLI::App* replace =
      add_drive_action(*command, "replace", "Fill an empty folder in the place of a drive",
                       arguments, chosen, replace_drive);
  replace->add_option("OLD", arguments->drive, "Id or path of the drive to replace")->required();
  replace->add_option("PATH", arguments->path, "Folder of the new drive")->required();
  CLI::App* back = add_drive_action(
      *command, "return", "Bring back a drive that was away or out; also gives up its drain",
      arguments, chosen, return_drive);
  back->add_option("PATH", arguments->path, "Folder of the drive")->required();
  CLI::App* loss = add_drive_action(
      *command, "accept-loss",
      "Say that a drive which is not in service is gone for good: what only it had is lost. "
      "Or let a move go on without what cannot be read on this drive",
      arguments, chosen, accept_loss);
  loss->add_option("DRIVE", arguments->drive, "Id or path of the drive")->required();
  add_salvage_action(*command, chosen);
}

}  // namespace strata::app
