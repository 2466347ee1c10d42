// The control API's routes for reset, the clock and cost estimates.
#pragma once

#include "common/gateway/cost/bill.h"
#include "common/gateway/lenient.h"
#include "common/gateway/route.h"

namespace strata::app::routes {

struct ResetResult {
  std::string status = "OK";
  JSON_FIELDS(ResetResult, status)
};

struct ClockTime {
  std::string now;  // ISO 8601
  int64_t offset_seconds = 0;
  JSON_FIELDS(ClockTime, now, offset_seconds)
};

struct ClockAdvance {
  double advance = 0;
  JSON_FIELDS(ClockAdvance, required(lenient::seconds(advance)))
};

inline constexpr gateway::Route<gateway::Empty, ResetResult> kReset{
    {"reset", "POST", "/v1/reset", "Erase all data, and repeat --init",
     gateway::Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Empty, ClockTime> kGetClock{
    {"getClock", "GET", "/v1/clock", "Show the server's time", gateway::Channel::kNetwork}};
inline constexpr gateway::Route<ClockAdvance, ClockTime> kAdvanceClock{
    gateway::strict({"advanceClock", "POST", "/v1/clock",
                     "Advance the time, and do all that becomes due", gateway::Channel::kNetwork})};
inline constexpr gateway::Route<gateway::Empty, cost::Bill> kGetCost{
    {"getCost", "GET", "/v1/cost", "Price the traffic since the mark, and a month of storage",
     gateway::Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Empty, cost::TrafficBill> kGetTrafficCost{
    {"getTrafficCost", "GET", "/v1/cost/traffic", "Price the traffic alone, which scans no bucket",
     gateway::Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Empty, gateway::Empty> kMarkCost{
    {"markCost", "POST", "/v1/cost/mark", "Count the traffic anew", gateway::Channel::kNetwork}};

}  // namespace strata::app::routes
