// Sends runs to idle runners, and waits for their results.
#include "strata/fault_test/coordinator.h"

#include <poll.h>

#include <algorithm>

#include "common/runtime/harness/worker.h"

namespace strata::app {
namespace {

constexpr int kCoordinatorPollMs = 50;
constexpr std::chrono::seconds kUnexplainedWaitMax{2};

struct RunInFlight {
  fault_test::Search::Run run;
  SteadyTime began;
  bool explained = false;
  // Its result waits here while the runner makes the runs that must confirm a difference.
  std::optional<fault_test::RunResult> result{};
  std::chrono::duration<double> took{};
  std::vector<fault_test::RunRequest> confirming{};  // the last is running
};

void explain_wait(const fault_test::Search& search, RunInFlight& one, harness::Progress& progress) {
  const Duration waited = std::chrono::steady_clock::now() - one.began - search.usual_time();
  if (one.explained || one.result || waited < kUnexplainedWaitMax) return;
  one.explained = true;
  const std::string awaited = fault_test::Search::awaited_by(one.run);
  if (!awaited.empty()) progress.announce(search.progress() + ", " + awaited);
}

Status collect_result(fault_test::Search& search, fault_test::Comparison& comparison,
                      RunnerLink& runner, std::optional<RunInFlight>& in_flight) {
  if (!in_flight) return {};
  TRY_ASSIGN(const std::optional<std::string> line, runner.receive());
  if (!line) return {};
  TRY_ASSIGN(auto result, codec::decode_json<fault_test::RunResult>(*line, codec::kOwnJson));
  RunInFlight& one = *in_flight;
  if (one.result) {
    if (!result.error.empty()) return Error(Code::kIo, std::move(result.error));
    comparison.add_confirming_run(one.confirming.back(), result);
    one.confirming.pop_back();
    if (one.confirming.empty()) comparison.confirm(one.run.request, *one.result);
  } else {
    one.took = std::chrono::steady_clock::now() - one.began;
    one.confirming = comparison.review(one.run.request, result);
    one.result = std::move(result);
  }
  if (!one.confirming.empty()) return runner.send(codec::encode_json(one.confirming.back()));
  Status recorded = search.record(one.run, std::move(*one.result), one.took.count());
  in_flight.reset();
  return recorded;
}

}  // namespace

Status coordinate_runs(fault_test::Search& search, fault_test::Comparison& comparison,
                       std::vector<RunnerLink>& runners, Deadline budget,
                       harness::Progress& progress) {
  std::vector<std::optional<RunInFlight>> in_flight(runners.size());
  std::string shown;
  const auto is_confirming = [](const auto& one) { return one && one->result; };
  while (!search.is_done() || std::ranges::any_of(in_flight, is_confirming)) {
    std::vector<pollfd> awaited;
    for (size_t i = 0; i < runners.size(); ++i) {
      if (!in_flight[i]) {
        std::optional<fault_test::Search::Run> run = search.next();
        if (!run) continue;
        TRY(runners[i].send(codec::encode_json(run->request)));
        in_flight[i] = {std::move(*run), std::chrono::steady_clock::now()};
        if (search.progress() != shown) progress.show(shown = search.progress());
      }
      explain_wait(search, *in_flight[i], progress);
      awaited.push_back({runners[i].descriptor(), POLLIN, 0});
    }
    if (!awaited.empty()) poll(awaited.data(), awaited.size(), kCoordinatorPollMs);
    TRY(harness::check_interrupt());
    for (size_t i = 0; i < runners.size(); ++i) {
      TRY(collect_result(search, comparison, runners[i], in_flight[i]));
    }
    if (budget.passed(std::chrono::steady_clock::now())) search.stop("beyond --time");
  }
  return {};
}

}  // namespace strata::app
