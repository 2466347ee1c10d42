// A trial, its trace, and the routes by which `strata fault-test` and the Python package run it.
// Both come with the server, so these may change between versions.
#pragma once

#include <map>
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

// For a request that comes after the trial's first fault.
struct SecondFault {
  FaultKind kind = FaultKind::kReset;
  Point point{};          // its occurrences count from the first fault on
  bool at_retry = false;  // instead of the point, it hits the first fault's request again
  JSON_FIELDS(SecondFault, kind, point, at_retry)
};

struct TrialSpec {
  std::optional<FaultKind> fault{};  // none: only record
  Point point{};
  uint64_t copy = 0;            // the copy of the workload that starts; 0: there is only one
  uint64_t later_writes = 0;    // a late write lands before the first read after so many others
  uint64_t outage_ms = 0;       // of a denial too; 0: until the client gives up, within limits
  uint64_t burst_failures = 0;  // 0: more than an SDK retries by itself
  std::optional<SecondFault> then{};
  bool of_service = false;  // the subject is a service, and the workload's requests are left alone
  bool holds_messages = false;  // as in the traces without a fault
  JSON_FIELDS(TrialSpec, of_service, holds_messages, fault, point, copy, later_writes, outage_ms,
              burst_failures, then)

  [[nodiscard]] bool interleaves() const {
    return fault == FaultKind::kInterleave || (then && then->kind == FaultKind::kInterleave);
  }
};

// A request, or the delivery of an event or of a queue's message.
struct TraceLine {
  uint64_t number = 0;  // from 1, in the order of arrival
  uint64_t copy = 0;    // 0: there is only one, or the sender is not known
  std::string api{};
  std::string operation{};
  std::string resource{};   // BUCKET/KEY, or a listing's BUCKET/PREFIX
  std::string condition{};  // the name of its header or parameter
  std::string target{};     // of an event
  bool writes = false;
  int status = 0;  // 0: the client got no response
  std::string error{};
  std::string note{};   // what the trial did to it
  bool second = false;  // the note is about the second fault
  bool retry = false;   // the first repetition of the first fault's request that had no fault
  // Only in a trial without a fault, and in Trace::sequel.
  std::string shape{};
  std::vector<FaultKind> fits{};
  JSON_FIELDS(TraceLine, number, omit_empty(copy), api, operation, resource, omit_empty(condition),
              omit_empty(target), omit_empty(writes), status, omit_empty(error), omit_empty(note),
              omit_empty(second), omit_empty(retry), omit_empty(shape), omit_empty(fits))
};

// The API, the operation, and whether it is conditional.
[[nodiscard]] std::string operation_key(const Point& point);
[[nodiscard]] std::string operation_key(const TraceLine& line);
// Whether the request is one of those among which the point counts.
[[nodiscard]] bool is_in_series(const TraceLine& line, const Point& point);

struct LateLanding {
  uint64_t later_writes = 0;  // that succeeded since the late one was sent
  bool was_early = false;     // some of them came after it had landed
  bool undid_delete = false;  // its key had been deleted meanwhile
  JSON_FIELDS(LateLanding, later_writes, was_early, undid_delete)
};

struct Trace {
  // Without a fault, the first kTraceLinesMax. With one, those near it.
  std::vector<TraceLine> lines{};
  uint64_t total = 0;
  uint64_t requests = 0;  // of the total; the rest are events
  bool fired = false;
  bool retried = false;  // the request was sent again, and then had no fault
  bool second_fired = false;
  uint64_t failed_tries = 0;  // by a first fault that hits retries
  bool outlasted = false;     // the client still retried when an outage or denial ended
  uint64_t silent_ms = 0;     // the age of a stall that still lasted when the time was up
  LateLanding late{};
  // Of the copy that started, by operation_key(): how many requests it sent, without the retries
  // that failed; and the first few after the fault.
  std::map<std::string, uint64_t> operations{};
  std::vector<TraceLine> sequel{};
  bool holds_messages = false;  // a poll found a queue empty, while messages were in flight
  JSON_FIELDS(Trace, holds_messages, lines, total, requests, fired, retried, second_fired,
              failed_tries, outlasted, silent_ms, late, operations, sequel)
};
inline constexpr size_t kTraceLinesMax = 20'000;

struct TrialState {
  bool holding = false;  // a request waits for the kill, or for the other copy
  JSON_FIELDS(TrialState, holding)
};

struct ExtraTime {
  uint64_t total_ms = 0;  // beyond the workload's time-out, for back-offs and stalls
  JSON_FIELDS(ExtraTime, total_ms)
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
inline constexpr gateway::Route<gateway::Empty, ExtraTime> kTimeIsUp{
    {"timeIsUp", "POST", "/v1/trial/overtime", "Note that the workload's time is up; return what the fault has cost it", gateway::Channel::kSocket}};
inline constexpr gateway::Route<CopyChange, gateway::Empty> kChangeCopy{
    {"changeCopy", "POST", "/v1/trial/copy", "Name the copy that runs now", gateway::Channel::kSocket}};
inline constexpr gateway::Route<PauseChange, PauseChange> kPauseTrial{
    {"pauseTrial", "POST", "/v1/trial/pause", "Leave requests alone, or not; return the earlier state", gateway::Channel::kSocket}};
inline constexpr gateway::Route<gateway::Empty, Trace> kEndTrial{
    {"endTrial", "DELETE", "/v1/trial", "Let late writes and events land, and return the trace", gateway::Channel::kSocket}};
// clang-format on

}  // namespace strata::fault_test
