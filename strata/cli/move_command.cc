// strata move: start, follow, finish or cancel a migration to another store.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <memory>
#include <thread>

#include "common/base/parse.h"
#include "common/base/plural.h"
#include "common/base/user_input.h"
#include "strata/base/control_client.h"
#include "strata/base/drive_list.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/routes/workers.h"

namespace strata::app {
namespace {

struct MoveArguments : ClientArguments {
  std::string to;
  std::string data_pool;
  bool finish = false;
  bool cancel = false;
};

using MoveState = routes::Move::State;

constexpr std::chrono::milliseconds kAskEvery{200};
// The server opens the destination, which may be an unresponsive cluster.
constexpr std::chrono::minutes kActionTimeout{10};

constexpr const char* kInterrupted =
    "it was interrupted, and no change is taken: `strata move --finish` goes on with it";

constexpr const char* kMoveFooter =
    "TARGET is ceph:POOL, or an empty folder that becomes a data folder with drives of its own.\n"
    "The server serves while everything is copied, and the copy is then kept in step. Interrupt\n"
    "the command at will: the server goes on, and after a restart `--to` goes on where it was.\n"
    "`--finish` ends it: the server takes no changes any more, copies the last ones, and says how\n"
    "to start on the target. It only reads, also after a restart, until `--cancel`. Volumes\n"
    "go along. docs/guides/ceph.md has the steps.\n"
    "Examples:\n"
    "  strata move --to ceph:strata\n"
    "  strata move --finish\n"
    "  strata move --to /srv/strata      # back, from a server with --store";

std::string move_text(const routes::Move& move) {
  if (move.state == MoveState::kNone) return "no move is under way\n";
  std::string out =
      fmt::format("{}: {}, {} and {} copied and compared\n", move.to, codec::json_name(move.state),
                  count_of(move.rows, "row"), format_size(move.bytes));
  const std::string& error = move.error;
  if (!error.empty()) out += fmt::format("the last step failed and is tried again: {}\n", error);
  if (move.interrupted) out += fmt::format("{}\n", kInterrupted);
  return out;
}

// Scripts for earlier versions, where volumes went as snapshots, look for these commands and run
// them. `volume create` knows such a name, and finds nothing to do.
std::string commands_for_scripts(const routes::Move& move) {
  if (!move.volumes || move.volumes->empty() || isatty(STDOUT_FILENO) == 1) return {};
  const bool on_ceph = move.to.starts_with("ceph:");
  std::string out = "It has the volumes by itself. These commands only confirm that:\n";
  for (const auto& [name, id] : *move.volumes) {
    out += lines("  strata volume create {0} --from-snapshot move-{0}-{1}{2}\n", name, id,
                 on_ceph ? " --on ceph" : "");
  }
  return out;
}

std::string next_text(const routes::Move& move) {
  if (move.state != MoveState::kFinished) {
    return "Everything is copied, and kept in step. When it suits you: strata move --finish\n";
  }
  std::string out =
      "Everything is there. Stop this server, which only reads now, and start it with\n"
      "  strata serve";
  for (const std::string& word : move.options) out += lines(" {}", word);
  out += "\n";
  if (move.key_file) {
    out += lines("The master keys were not copied: every new server needs the file {}\n",
                 *move.key_file);
  }
  for (const std::string& path : move.files.value_or(std::vector<std::string>())) {
    out += lines("Copy {} into the data folder of every new server.\n", path);
  }
  return out + commands_for_scripts(move);
}

// An error if waiting is pointless. failures_before: the failure count when the wait began.
Status check_move_goes_on(const routes::Move& move, uint64_t failures_before) {
  if (move.state == MoveState::kFinished) return {};
  if (move.state == MoveState::kNone) {
    return Error(Code::kConflict,
                 "the move was cancelled, or the server was restarted: `strata move --to PLACE` "
                 "goes on with it");
  }
  if (move.interrupted) return Error(Code::kConflict, kInterrupted);
  if (move.paused) {
    return Error(Code::kConflict, "the move is paused: `strata worker resume move`");
  }
  const std::string& error = move.error;
  if (error.empty() || move.failures <= failures_before) return {};
  return Error(
      Code::kIo,
      fmt::format("the move failed: {}. The server tries again{}; repeat this command to "
                  "wait for it, or give up with `strata move --cancel`",
                  error,
                  move.state == MoveState::kFinishing ? ", and takes no changes meanwhile" : ""));
}

ExitCode print_move(const MoveArguments& arguments, const routes::Move& move,
                    const std::string& text) {
  print(arguments.json ? codec::encode_json(move) + "\n" : text);
  if (!move.warning.empty()) print_error(move.warning);
  return ExitCode::kOk;
}

// Shows the migration's progress until it is finished or, without --finish, in step.
ExitCode follow(const MoveArguments& arguments, uint64_t failures_before) {
  while (true) {
    const Result<routes::Move> move = call_route(arguments.data, routes::kGetMove);
    if (!move.ok()) return report(move.error());
    const Status goes_on = check_move_goes_on(*move, failures_before);
    if (!goes_on.ok()) {
      end_progress();
      return report(goes_on.error());
    }
    const std::string text = move_text(*move);
    const bool done = move->state == MoveState::kFinished ||
                      (move->state == MoveState::kInSync && !arguments.finish);
    if (done && move->error.empty()) return print_move(arguments, *move, text + next_text(*move));
    if (!arguments.json) print_progress(text.substr(0, text.find('\n')));
    std::this_thread::sleep_for(kAskEvery);
  }
}

ExitCode run_move(const MoveArguments& arguments) {
  routes::MoveChange change;
  if (arguments.to.find("://") != std::string::npos) {
    return report({Code::kInvalidArgument, "--to takes ceph:POOL or a folder, not a URL"});
  }
  if (arguments.to == "ceph" && ::access("ceph", F_OK) != 0) {
    return report(
        {Code::kInvalidArgument, "name the pool: --to ceph:POOL; for a new folder, write ./ceph"});
  }
  if (!arguments.to.empty()) {
    change.to =
        arguments.to.starts_with("ceph:") ? arguments.to : absolute_path(expand_home(arguments.to));
    if (!arguments.data_pool.empty()) change.data_pool = arguments.data_pool;
  } else if (arguments.finish || arguments.cancel) {
    change.action = arguments.finish ? routes::MoveAction::kFinish : routes::MoveAction::kCancel;
  } else {
    return call_and_print(arguments, routes::kGetMove, {}, move_text);
  }
  const Result<routes::Move> before = call_route(arguments.data, routes::kGetMove);
  if (!before.ok()) return report(before.error());
  const auto after = call_route(arguments.data, routes::kChangeMove, change, kActionTimeout);
  if (!after.ok()) return report(after.error());
  if (!arguments.cancel) return follow(arguments, before->failures);
  if (before->state == MoveState::kNone) return print_move(arguments, *after, move_text(*before));
  return print_move(arguments, *after, "the move is given up; the copy stays as it is\n");
}

}  // namespace

void add_move_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("move", "Move everything into a Ceph cluster, or back to drives");
  command->footer(kMoveFooter);
  const auto arguments = std::make_shared<MoveArguments>();
  make_client_command(*command, arguments, chosen, run_move);
  CLI::Option* const to =
      command->add_option("--to", arguments->to, "Where to move the data")->type_name("TARGET");
  command
      ->add_option("--data-pool", arguments->data_pool,
                   "Keep the data in a second pool, as `strata serve` does; when a move begins")
      ->type_name("POOL")
      ->needs(to);
  CLI::Option* const finish = command->add_flag("--finish", arguments->finish,
                                                "Stop accepting writes, and copy the last changes");
  command->add_flag("--cancel", arguments->cancel, "Cancel the move, and accept writes again")
      ->excludes(to)
      ->excludes(finish);
  finish->excludes(to);
}

}  // namespace strata::app
