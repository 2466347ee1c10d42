// strata worker: list, start, pause, resume and throttle background workers.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>

#include "common/base/parse.h"
#include "common/runtime/worker/settings.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/cli/typed_values.h"
#include "strata/routes/workers.h"

namespace strata::app {
namespace {

struct WorkerArguments : ClientArguments {
  std::string name;
  std::string rate;
};
using routes::WorkerAction;

constexpr const char* kWorkerFooter =
    "A rate is bytes a second with a unit, as in 512K or 20M; 'none' lifts the limit, 'default'\n"
    "goes back to the built-in one. Pauses and rates survive a restart. docs/reference/workers.md\n"
    "says what each worker does.\n"
    "Examples:\n"
    "  strata worker list\n"
    "  strata worker start scrub\n"
    "  strata worker rate scrub 20M\n"
    "  strata worker pause resync\n"
    "  strata worker resume resync";

std::string worker_rate_text(const worker::WorkerStatus& one) {
  return one.rate == 0 ? "none" : format_size(one.rate) + "/s";
}

// "idle, next in 59 min" or "failed (3 in a row): the reason".
std::string state_text(const worker::WorkerStatus& one) {
  std::string text(codec::json_name(one.state));
  if (one.failures > 0) text += fmt::format(" ({} in a row): {}", one.failures, one.reason);
  if (text != "running" && one.next) text += ", next in " + duration_text(one.next->count());
  return text;
}

ExitCode print_workers(const WorkerArguments& arguments) {
  return call_and_print(arguments, routes::kListWorkers, {}, [](const routes::WorkerList& list) {
    size_t width = 24;  // of a name and its rate together
    for (const worker::WorkerStatus& one : list.workers) {
      width = std::max(width, one.name.size() + worker_rate_text(one).size());
    }
    const auto row = [width](std::string_view name, std::string_view rate, auto findings,
                             std::string_view state) {
      return fmt::format("{} {:>{}} {:>10}  {}\n", name, rate, width - name.size(), findings,
                         state);
    };
    std::string out = row("WORKER", "RATE", "FINDINGS", "STATE");
    for (const worker::WorkerStatus& one : list.workers) {
      out += row(one.name, worker_rate_text(one), one.progress.findings, state_text(one));
      if (!one.progress.note.empty()) out += fmt::format("{:<12} {}\n", "", one.progress.note);
    }
    return out;
  });
}

template <WorkerAction kAction>
ExitCode change_worker(const WorkerArguments& arguments) {
  routes::WorkerChange change{arguments.name, kAction, {}};
  if (arguments.rate == "none") {
    change.rate = 0;
  } else if (kAction == WorkerAction::kRate && arguments.rate != "default") {
    if (const Status whole = check_not_relative("RATE", arguments.rate); !whole.ok()) {
      return report(whole.error());
    }
    const Result<uint64_t> rate = read_typed_size(arguments.rate);
    if (!rate.ok() || *rate == 0) {
      return report_usage(
          {Code::kInvalidArgument,
           fmt::format("'{}' is not a rate: bytes a second as in 20M, 'none' or 'default'",
                       arguments.rate)});
    }
    change.rate = *rate;
  }
  return call_and_print(arguments, routes::kChangeWorker, change, [](const auto& one) {
    return fmt::format("worker {}: {}, rate {}\n", one.name, state_text(one),
                       worker_rate_text(one));
  });
}

// The name becomes part of a request path, so an invalid one is a usage error.
std::string check_worker_name(const std::string& name) {
  return worker::is_worker_name(name) ? std::string() : "'" + name + "' is not a worker's name";
}

}  // namespace

void add_worker_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<WorkerArguments> group(
      program, chosen, "worker", "List and control the background workers", kWorkerFooter);
  group.add("list", "Show what each worker is doing", print_workers);
  const auto add = [&](const char* name, const char* help, auto run) {
    CLI::App* action = group.add(name, help, run);
    action->add_option("NAME", group.arguments->name, "Name of the worker")
        ->required()
        ->check(CLI::Validator(check_worker_name, "", "worker name"));
    return action;
  };
  add("start", "Start a pass now, or speed up the running one",
      change_worker<WorkerAction::kStart>);
  add("pause", "Stop after the current step, until resumed", change_worker<WorkerAction::kPause>);
  add("resume", "Resume a paused worker", change_worker<WorkerAction::kResume>);
  add("rate", "Limit a worker's I/O, in bytes per second", change_worker<WorkerAction::kRate>)
      ->add_option("RATE", group.arguments->rate, "As in 20M; 'none' or 'default'")
      ->required();
}

}  // namespace strata::app
