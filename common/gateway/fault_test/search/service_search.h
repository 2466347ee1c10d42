// ServiceSearch: carries what the runs without a fault show about a service or a consumer to the
// other runs. Also what reports say about a service.
//
// Thread rule: one thread.
#pragma once

#include <string>

#include "common/gateway/fault_test/search/run.h"

namespace strata::fault_test {

class ServiceSearch {
 public:
  explicit ServiceSearch(bool has_service) : of_service_(has_service) {}

  void prepare(RunRequest& request) const;
  // Takes a run without a fault. False if those must begin again: the service sent no request, so
  // the workload is the subject.
  [[nodiscard]] bool learn(const RunResult& result);

 private:
  bool of_service_;
  bool holds_messages_ = false;
  uint64_t pause_ms_ = 0;
};

// Each of these is empty if there is nothing to say.

// "the service could not start again: ..."
[[nodiscard]] std::string service_failure(const RunResult& result);
// Lines with the service's output.
[[nodiscard]] std::string service_text(const RunResult& result);
// Lines that may explain why a run without a fault has failed.
[[nodiscard]] std::string service_hints(const RunResult& result);

}  // namespace strata::fault_test
