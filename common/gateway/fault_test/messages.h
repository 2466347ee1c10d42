// A trial, its trace, and the routes by which `strata fault-test` and the Python package run it.
// Both come with the server, so these may change between versions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/gateway/fault_test/fault_kind.h"
#include "common/gateway/route.h"

namespace strata::fault_test {

// Finds the same request in another run, where its key may differ.
struct Point {
  std::string api;
  std::string operation;
  bool conditional = false;
  std::string pattern;      // for key_shape(); may contain *
  uint64_t occurrence = 1;  // among the requests that match the above
  JSON_FIELDS(Point, api, operation, conditional, pattern, occurrence)
};

struct TrialSpec {
  std::optional<FaultKind> fault{};  // none: only record
  Point point{};
  uint64_t copy = 0;          // the copy of the workload that starts; 0: there is only one
  uint64_t later_writes = 0;  // a late write lands when so many others have succeeded
  uint64_t outage_ms = 0;
  JSON_FIELDS(TrialSpec, fault, point, copy, later_writes, outage_ms)
};

// A request, or the delivery of an event.
struct TraceLine {
  uint64_t number = 0;  // from 1, in the order of arrival
  uint64_t copy = 0;    // 0: there is only one, or both were running
  std::string api{};
  std::string operation{};
  std::string resource{};   // BUCKET/KEY, or a listing's BUCKET/PREFIX
  std::string condition{};  // the name of its header or parameter
  std::string target{};     // of an event
  bool writes = false;
  int status = 0;  // 0: the client got no response
  std::string error{};
  std::string note{};  // what the trial did to it
  // Only in a trial without a fault.
  std::string shape{};
  std::vector<FaultKind> fits{};
  JSON_FIELDS(TraceLine, number, omit_empty(copy), api, operation, resource, omit_empty(condition),
              omit_empty(target), omit_empty(writes), status, omit_empty(error), omit_empty(note),
              omit_empty(shape), omit_empty(fits))
};

struct Trace {
  // Without a fault, the first kTraceLinesMax. With one, those near it.
  std::vector<TraceLine> lines{};
  uint64_t total = 0;
  uint64_t requests = 0;  // of the total; the rest are events
  bool fired = false;
  bool retried = false;  // the request was sent again, and then had no fault
  JSON_FIELDS(Trace, lines, total, requests, fired, retried)
};
inline constexpr size_t kTraceLinesMax = 20'000;

struct TrialState {
  bool holding = false;  // a request waits for the kill, or for the other copy
  JSON_FIELDS(TrialState, holding)
};

struct CopyChange {
  uint64_t copy = 0;     // sends the requests from now on
  bool release = false;  // the held request goes on
  JSON_FIELDS(CopyChange, copy, release)
};

struct PauseChange {
  bool paused = false;
  JSON_FIELDS(PauseChange, paused)
};

// clang-format off
inline constexpr gateway::Route<TrialSpec, gateway::Empty> kBeginTrial{
    {"beginTrial", "POST", "/v1/trial", "Begin a trial, which is paused at first", gateway::Channel::kSocket}};
inline constexpr gateway::Route<gateway::Empty, TrialState> kGetTrial{
    {"getTrial", "GET", "/v1/trial", "Tell whether a request is held", gateway::Channel::kSocket}};
inline constexpr gateway::Route<CopyChange, gateway::Empty> kChangeCopy{
    {"changeCopy", "POST", "/v1/trial/copy", "Name the copy that runs now", gateway::Channel::kSocket}};
inline constexpr gateway::Route<PauseChange, PauseChange> kPauseTrial{
    {"pauseTrial", "POST", "/v1/trial/pause", "Leave requests alone, or not; return the earlier state", gateway::Channel::kSocket}};
inline constexpr gateway::Route<gateway::Empty, Trace> kEndTrial{
    {"endTrial", "DELETE", "/v1/trial", "Let late writes and events land, and return the trace", gateway::Channel::kSocket}};
// clang-format on

}  // namespace strata::fault_test
