// strata move: start, follow, finish or cancel a migration to another store.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "strata/base/control_client.h"
#include "strata/base/control_paths.h"
#include "strata/base/drive_list.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct MoveArguments {
  std::string data;
  std::string to;
  std::string data_pool;
  bool finish = false;
  bool cancel = false;
  bool json = false;
};

constexpr std::chrono::milliseconds kAskEvery{200};
// The server opens the destination, which may be an unresponsive cluster.
constexpr std::chrono::minutes kActionTimeout{10};

constexpr const char* kInterrupted =
    "it was interrupted, and no change is taken: `strata move --finish` goes on with it";

constexpr const char* kMoveFooter =
    "PLACE is ceph:POOL, or an empty folder that becomes a data folder with drives of its own.\n"
    "The server serves while everything is copied, and the copy is then kept in step. Interrupt\n"
    "the command at will: the server goes on, and after a restart `--to` goes on where it was.\n"
    "`--finish` ends it: the server takes no changes any more, copies the last ones, and says how\n"
    "to start at the new place. It only reads, also after a restart, until `--cancel`. Volumes\n"
    "go along. docs/guides/ceph.md has the steps.\n"
    "Examples:\n"
    "  strata move --to ceph:strata\n"
    "  strata move --finish\n"
    "  strata move --to /srv/strata      # back, from a server with --store";

std::string move_text(const nlohmann::json& response) {
  const std::string state = response.value("state", "");
  if (state == "none") return "no move is under way\n";
  std::string out = fmt::format(
      "{}: {}, {} rows and {} copied and compared\n", response.value("to", ""), state,
      response.value("rows", uint64_t{0}), format_size(response.value("bytes", uint64_t{0})));
  const std::string error = response.value("error", "");
  if (!error.empty()) out += fmt::format("the last step failed and is tried again: {}\n", error);
  if (response.value("interrupted", false)) out += fmt::format("{}\n", kInterrupted);
  return out;
}

std::string shown_line(const nlohmann::json& response) {
  const std::string text = move_text(response);
  return text.substr(0, text.find('\n'));
}

// Scripts for earlier versions, where volumes went as snapshots, look for these commands and run
// them. `volume create` knows such a name, and finds nothing to do.
std::string commands_for_scripts(const nlohmann::json& response) {
  const nlohmann::json volumes = response.value("volumes", nlohmann::json::object());
  if (volumes.empty() || isatty(STDOUT_FILENO) == 1) return {};
  const bool on_ceph = response.value("to", "").starts_with("ceph:");
  std::string out = "It has the volumes by itself. These commands only confirm that:\n";
  for (const auto& [name, id] : volumes.items()) {
    out += lines("  strata volume create {0} --from-snapshot move-{0}-{1}{2}\n", name,
                 id.get<std::string>(), on_ceph ? " --on ceph" : "");
  }
  return out;
}

std::string next_text(const nlohmann::json& response) {
  if (response.value("state", "") != "finished") {
    return "Everything is copied, and kept in step. When it suits you: strata move --finish\n";
  }
  using Words = std::vector<std::string>;
  std::string out =
      "Everything is there. Stop this server, which only reads now, and start it with\n"
      "  strata serve";
  for (const std::string& word : response.value("options", Words())) out += lines(" {}", word);
  out += "\n";
  if (response.contains("key_file")) {
    out += lines("The master keys were not copied: every new server needs the file {}\n",
                 response.value("key_file", ""));
  }
  for (const std::string& path : response.value("files", Words())) {
    out += lines("Copy {} into the data folder of every new server.\n", path);
  }
  return out + commands_for_scripts(response);
}

// An error if waiting is pointless. failures_before: the failure count when the wait began.
Status check_move_goes_on(const nlohmann::json& response, uint64_t failures_before) {
  const std::string state = response.value("state", "");
  if (state == "finished") return {};
  if (state == "none") {
    return Error(Code::kConflict,
                 "the move was cancelled, or the server was restarted: `strata move --to PLACE` "
                 "goes on with it");
  }
  if (response.value("interrupted", false)) return Error(Code::kConflict, kInterrupted);
  if (response.value("paused", false)) {
    return Error(Code::kConflict, "the move is paused: `strata worker resume move`");
  }
  const std::string error = response.value("error", "");
  if (error.empty() || response.value("failures", uint64_t{0}) <= failures_before) return {};
  return Error(Code::kIo,
               fmt::format("the move failed: {}. The server tries again{}; repeat this command to "
                           "wait for it, or give up with `strata move --cancel`",
                           error, state == "finishing" ? ", and takes no changes meanwhile" : ""));
}

// Shows the migration's progress until it reaches one of the states in `ends`.
ExitCode follow(const MoveArguments& arguments, uint64_t failures_before,
                std::initializer_list<std::string_view> ends) {
  while (true) {
    const Result<nlohmann::json> response = call_server(arguments.data, "GET", kMovePath, "");
    if (!response.ok()) return report(response.error());
    const Status goes_on = check_move_goes_on(*response, failures_before);
    if (!goes_on.ok()) {
      end_progress();
      return report(goes_on.error());
    }
    const std::string state = response->value("state", "");
    if (std::ranges::count(ends, state) > 0 && response->value("error", "").empty()) {
      print(arguments.json ? codec::dump_json(*response) + "\n"
                           : move_text(*response) + next_text(*response));
      return ExitCode::kOk;
    }
    if (!arguments.json) print_progress(shown_line(*response));
    std::this_thread::sleep_for(kAskEvery);
  }
}

ExitCode run_move(const MoveArguments& arguments) {
  nlohmann::json request;
  if (!arguments.to.empty()) {
    const bool pool = arguments.to.starts_with("ceph:");
    request = {{"to", pool ? arguments.to : absolute_path(arguments.to)}};
    if (!arguments.data_pool.empty()) request["data_pool"] = arguments.data_pool;
  }
  if (arguments.finish) request = {{"action", "finish"}};
  if (arguments.cancel) request = {{"action", "cancel"}};
  if (request.is_null()) {
    return call_and_print(arguments.data, "GET", kMovePath, "", arguments.json, move_text);
  }
  const Result<nlohmann::json> before = call_server(arguments.data, "GET", kMovePath, "");
  if (!before.ok()) return report(before.error());
  const uint64_t failures = before->value("failures", uint64_t{0});
  const Result<nlohmann::json> reply =
      call_server(arguments.data, "POST", kMovePath, codec::dump_json(request), kActionTimeout);
  if (!reply.ok()) return report(reply.error());
  if (arguments.cancel) {
    print(arguments.json ? codec::dump_json(*reply) + "\n"
                         : "the move is given up; the copy stays as it is\n");
    if (reply->contains("warning")) print_error(reply->value("warning", ""));
    return ExitCode::kOk;
  }
  if (!arguments.finish) return follow(arguments, failures, {"in step", "finished"});
  return follow(arguments, failures, {"finished"});
}

}  // namespace

void add_move_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("move", "Move everything into a Ceph cluster, or back to drives");
  command->footer(kMoveFooter);
  const auto arguments = std::make_shared<MoveArguments>();
  make_client_command(*command, arguments, chosen, run_move);
  CLI::Option* const to =
      command->add_option("--to", arguments->to, "Where to")->type_name("PLACE");
  command
      ->add_option("--data-pool", arguments->data_pool,
                   "Keep the data in a second pool, as `strata serve` does; when a move begins")
      ->type_name("POOL")
      ->needs(to);
  CLI::Option* const finish =
      command->add_flag("--finish", arguments->finish, "Copy the last changes, and take no others");
  command->add_flag("--cancel", arguments->cancel, "Give it up, and take changes again")
      ->excludes(to)
      ->excludes(finish);
  finish->excludes(to);
  add_json_flag(*command, arguments);
}

}  // namespace strata::app
