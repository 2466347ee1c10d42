// The options of fault-test, as typed and as checked.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/gateway/fault_test/search/search.h"

namespace strata::app {

struct FaultTestArguments {
  std::string setup_once;
  std::string setup;
  std::string run;
  std::string check;
  std::string service;
  std::string ready;
  std::vector<std::string> words;  // the command after --
  std::vector<std::string> ignore;
  std::string copies = "1";
  std::vector<std::string> only;
  std::vector<std::string> skip;
  std::string jobs = "1";
  std::string runs;
  std::string time;
  std::string timeout;
  std::string outage;
  std::string junit;
  bool must_succeed = false;
  bool keep_going = false;
  bool all_requests = false;
  bool list = false;
  bool json = false;
  std::string again;             // the command that one fault's name is appended to
  std::optional<int> runner_fd;  // the pytest marker's socket

  // Whether a job's runs are compared with those without a fault. With --run and --must-succeed,
  // the workload is its own checker.
  [[nodiscard]] bool compares() const { return check.empty() && (!words.empty() || !must_succeed); }
};

struct FaultTestSettings {
  fault_test::SearchSettings search;
  uint64_t jobs = 1;
  std::optional<std::chrono::milliseconds> time;
};

[[nodiscard]] Result<FaultTestSettings> parse_fault_test_settings(
    const FaultTestArguments& arguments);

}  // namespace strata::app
