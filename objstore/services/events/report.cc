// The /v1/events route, the event gauges and the text of `strata events`.
#include "objstore/services/events/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/metrics/metrics.h"
#include "objstore/services/events/dispatcher.h"

namespace strata::events {
namespace {

constexpr size_t kWarningsMax = 10;

nlohmann::json state_json(const DispatcherState& state) {
  nlohmann::json targets = nlohmann::json::array();
  for (const TargetState& one : state.targets) {
    targets.push_back({{"target", one.target},
                       {"waiting", one.waiting},
                       {"full", one.waiting >= state.limit},
                       {"refused", one.refused},
                       {"failures", one.failures},
                       {"error", one.error}});
  }
  return {{"limit", state.limit},         {"waiting", state.waiting},
          {"delivered", state.delivered}, {"failures", state.failures},
          {"refused", state.refused},     {"dropped", state.dropped},
          {"targets", std::move(targets)}};
}

Result<nlohmann::json> drop_backlog(Dispatcher& dispatcher, const std::string& body) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(body, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string target, codec::json_string(request, "target"));
  TRY_ASSIGN(const uint64_t dropped, dispatcher.drop(target));
  if (dropped == 0) {
    return Error(Code::kNotFound, fmt::format("no event waits for {}: see `strata events list`",
                                              escape_text(target)));
  }
  return nlohmann::json{{"target", target}, {"dropped", dropped}};
}

Result<nlohmann::json> handle_events(Dispatcher& dispatcher, const std::string& method,
                                     std::string_view below, const std::string& body) {
  if (!below.empty() && below != "/drop" && below != "/retry") {
    return Error(Code::kNotFound, fmt::format("there is no {}{}", kEventsPath, escape_text(below)));
  }
  const std::string_view right = below.empty() ? "GET" : "POST";
  if (method != right) {
    return Error(Code::kUnsupported, fmt::format("{}{} takes {}", kEventsPath, below, right));
  }
  if (below == "/drop") return drop_backlog(dispatcher, body);
  if (below == "/retry") dispatcher.retry();
  return state_json(dispatcher.state());
}

std::string warning_of(const TargetState& one, uint64_t limit) {
  std::string text = fmt::format("events for {}: {} waiting", one.target, one.waiting);
  if (one.waiting >= limit) {
    text += ", the most that may (--event-backlog): changes that would add one are refused";
  }
  if (one.failures != 0) text += "; delivery fails: " + one.error;
  return text;
}

}  // namespace

gateway::ControlRoute events_route(Dispatcher& dispatcher) {
  return
      [&dispatcher](const std::string& method, const std::string& path, const std::string& body) {
        const std::string_view below =
            std::string_view(path).substr(std::string_view(kEventsPath).size());
        const Result<nlohmann::json> response = handle_events(dispatcher, method, below, body);
        return response.ok() ? gateway::ControlResponse{200, codec::dump_json(*response)}
                             : gateway::control_error(response.error());
      };
}

void describe_events(const Dispatcher& dispatcher, nlohmann::json& status) {
  const DispatcherState state = dispatcher.state();
  status["events"] = state_json(state);
  size_t warnings = 0;
  for (const TargetState& one : state.targets) {
    if (one.failures == 0 && one.waiting < state.limit) continue;
    if (++warnings > kWarningsMax) {
      status["warnings"].push_back("events wait for more targets: see `strata events list`");
      break;
    }
    status["warnings"].push_back(warning_of(one, state.limit));
  }
}

void add_event_gauges(const Dispatcher& dispatcher, metrics::Registry& registry) {
  const auto add = [&](const char* name, const char* help, uint64_t DispatcherState::* member) {
    registry.gauge(name, help, {}, [&dispatcher, member] {
      return static_cast<double>(dispatcher.state().*member);
    });
  };
  add("strata_events_waiting", "Events that are not delivered yet.", &DispatcherState::waiting);
  add("strata_events_backlog_limit", "Events that may wait for one target (--event-backlog).",
      &DispatcherState::limit);
  add("strata_events_delivered", "Events that targets took since the start.",
      &DispatcherState::delivered);
  add("strata_events_failures", "Attempts to deliver that failed since the start.",
      &DispatcherState::failures);
  add("strata_events_refused_changes", "Changes refused since the start for a full backlog.",
      &DispatcherState::refused);
  add("strata_events_dropped", "Events that the owner dropped since the start.",
      &DispatcherState::dropped);
  registry.gauge("strata_events_largest_backlog", "The most events that wait for one target.", {},
                 [&dispatcher] {
                   const DispatcherState state = dispatcher.state();
                   uint64_t most = 0;
                   for (const TargetState& one : state.targets) most = std::max(most, one.waiting);
                   return static_cast<double>(most);
                 });
}

std::string events_text(const nlohmann::json& state) {
  const auto number = [](const nlohmann::json& of, const char* name) {
    return of.value(name, uint64_t{0});
  };
  std::string out = fmt::format("{} waiting, {} delivered, {} dropped; {} changes refused\n",
                                number(state, "waiting"), number(state, "delivered"),
                                number(state, "dropped"), number(state, "refused"));
  for (const nlohmann::json& one : state.value("targets", nlohmann::json::array())) {
    out += fmt::format("  {}  {} waiting{}", one.value("target", ""), number(one, "waiting"),
                       one.value("full", false) ? " (full)" : "");
    if (number(one, "failures") != 0) {
      out += fmt::format(", {} failures in a row: {}", number(one, "failures"),
                         one.value("error", ""));
    }
    out += '\n';
  }
  return out;
}

std::string events_status_text(const nlohmann::json& status) {
  const nlohmann::json state = status.value("events", nlohmann::json::object());
  const auto some = [&state](const char* sum) { return state.value(sum, uint64_t{0}) != 0; };
  if (!some("waiting") && !some("delivered") && !some("dropped")) return {};
  return "events  " + events_text(state);
}

}  // namespace strata::events
