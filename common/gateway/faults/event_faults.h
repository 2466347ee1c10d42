// Fault injection for event notifications: delay, reordering and duplication.
#pragma once

#include <string_view>

#include "common/base/deadline.h"

namespace strata::faults {

class Faults;

// The API name used by rules that target events.
inline constexpr std::string_view kEventsApi = "events";
// How long an event waits for one that overtakes it, unless the rule says.
inline constexpr Duration kOvertakeTimeout = std::chrono::seconds(1);

struct EventFaults {
  Duration held{};               // delay during which other events go first
  bool until_overtaken = false;  // the delay ends once another event has passed
  bool twice = false;
};

// Evaluates the trigger of every matching rule. Callable from any thread.
[[nodiscard]] EventFaults draw_event_faults(const Faults& faults, std::string_view target,
                                            std::string_view bucket, std::string_view key);

}  // namespace strata::faults
