// Sends runs to idle runners, and waits for their results.
#include "strata/fault_test/coordinator.h"

#include <poll.h>

#include "common/runtime/harness/worker.h"

namespace strata::app {
namespace {

constexpr int kCoordinatorPollMs = 50;
constexpr std::chrono::seconds kUnexplainedWaitMax{3};

struct RunInFlight {
  fault_test::Search::Run run;
  SteadyTime began;
  bool explained = false;
};

void explain_wait(const fault_test::Search& search, RunInFlight& one, harness::Progress& progress) {
  if (one.explained || std::chrono::steady_clock::now() - one.began < kUnexplainedWaitMax) return;
  one.explained = true;
  const std::string awaited = fault_test::Search::awaited_by(one.run);
  if (!awaited.empty()) progress.announce(search.progress() + ", " + awaited);
}

Status collect_result(fault_test::Search& search, RunnerLink& runner,
                      std::optional<RunInFlight>& in_flight) {
  if (!in_flight) return {};
  TRY_ASSIGN(const std::optional<std::string> line, runner.receive());
  if (!line) return {};
  TRY_ASSIGN(auto result, codec::decode_json<fault_test::RunResult>(*line, codec::kOwnJson));
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - in_flight->began;
  const fault_test::Search::Run run = std::move(in_flight->run);
  in_flight.reset();
  return search.record(run, std::move(result), took.count());
}

}  // namespace

Status coordinate_runs(fault_test::Search& search, std::vector<RunnerLink>& runners,
                       Deadline budget, harness::Progress& progress) {
  std::vector<std::optional<RunInFlight>> in_flight(runners.size());
  std::string shown;
  while (!search.is_done()) {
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
      TRY(collect_result(search, runners[i], in_flight[i]));
    }
    if (budget.passed(std::chrono::steady_clock::now())) search.stop("beyond --time");
  }
  return {};
}

}  // namespace strata::app
