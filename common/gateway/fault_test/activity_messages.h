// The routes by which a job learns whether a service has work left, and spares it a wait.
#pragma once

#include <cstdint>

#include "common/gateway/route.h"

namespace strata::fault_test {

// The messages in the queues that are polled.
struct Backlog {
  uint64_t visible = 0;  // with a duplicate that is still to come
  uint64_t in_flight = 0;
  uint64_t delayed = 0;
  [[nodiscard]] uint64_t total() const { return visible + in_flight + delayed; }
  JSON_FIELDS(Backlog, visible, in_flight, delayed)
};

// A poll is a ReceiveMessage. A step is a delivery, a fault, or any other request but a read that
// is repeated with no write in between.
struct ActivityState {
  uint64_t steps = 0;
  uint64_t requests = 0;       // steps and repeated reads
  uint64_t idle_requests = 0;  // polls and repeated reads since the last step
  uint64_t failures = 0;       // faults in a row, of a request that has not got through since
  bool running = false;        // a step has not ended, or events are on their way
  bool faulted = false;
  bool awaits_kill = false;
  bool has_polled = false;  // since the last restart
  bool is_polling = false;  // a poll is waiting, or has begun since the last step
  Backlog backlog{};
  JSON_FIELDS(ActivityState, steps, requests, idle_requests, failures, running, faulted,
              awaits_kill, has_polled, is_polling, backlog)
};

// What is to happen now, rather than after a time.
enum class Skip : uint8_t {
  kLongPolls,   // they end with no message
  kVisibility,  // messages in flight come back, and a fault that lasts ends
  kDelays,      // the same, and delayed messages come
};
JSON_NAMES(Skip, "long-polls", "visibility", "delays")

struct SkipRequest {
  Skip what = Skip::kLongPolls;
  bool restarts = false;  // the service's processes are gone
  JSON_FIELDS(SkipRequest, what, restarts)
};

// clang-format off
inline constexpr gateway::Route<gateway::Empty, ActivityState> kGetActivity{
    {"getTrialActivity", "GET", "/v1/trial/activity", "Tell whether work is left", gateway::Channel::kSocket}};
inline constexpr gateway::Route<SkipRequest, gateway::Empty> kSkipWait{
    {"skipTrialWait", "POST", "/v1/trial/skip", "End long polls, visibility timeouts or delays", gateway::Channel::kSocket}};
// clang-format on

}  // namespace strata::fault_test
