// Chooses the subject of the faults, and words a service's part of a report.
#include "common/gateway/fault_test/search/service_search.h"

#include <algorithm>
#include <utility>

#include "common/runtime/harness/output.h"

namespace strata::fault_test {

void ServiceSearch::prepare(RunRequest& request) const {
  request.trial.of_service = of_service_;
  request.trial.holds_messages = holds_messages_;
  request.service_pause_ms = pause_ms_;
}

bool ServiceSearch::learn(const RunResult& result) {
  if (result.trace.requests == 0 && std::exchange(of_service_, false)) return false;
  holds_messages_ = holds_messages_ || result.trace.holds_messages;
  if (result.service) pause_ms_ = std::max(pause_ms_, result.service->pause_ms);
  return true;
}

std::string service_failure(const RunResult& result) {
  if (!result.service || result.service->failure.empty()) return {};
  return "the service " + result.service->failure;
}

std::string service_text(const RunResult& result) {
  if (!result.service || result.service->output.empty()) return {};
  return "The service's output:\n" + harness::indented(result.service->output);
}

std::string service_hints(const RunResult& result) {
  if (!result.setup_left_processes) return service_text(result);
  return service_text(result) +
         "The setup left a process running, which was killed. Start a server or a consumer with "
         "--service.\n";
}

}  // namespace strata::fault_test
