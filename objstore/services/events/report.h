// Administration of event delivery: control API route, server status and metrics.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/gateway/control_route.h"

namespace strata::metrics {
class Registry;
}  // namespace strata::metrics

namespace strata::events {

class Dispatcher;

inline constexpr const char* kEventsPath = "/v1/events";

// GET: the state. POST .../drop {"target": NAME}, POST .../retry. The dispatcher outlives the
// route.
[[nodiscard]] gateway::ControlRoute events_route(Dispatcher& dispatcher);
// Adds "events" to the server's status, and to its "warnings" one for each target in trouble.
void describe_events(const Dispatcher& dispatcher, nlohmann::json& status);
// The dispatcher outlives every scrape.
void add_event_gauges(const Dispatcher& dispatcher, metrics::Registry& registry);

// Formats the route's response: a line of totals, and one per target with pending events.
[[nodiscard]] std::string events_text(const nlohmann::json& state);
// The same from the server's status; empty until there has been an event.
[[nodiscard]] std::string events_status_text(const nlohmann::json& status);

}  // namespace strata::events
