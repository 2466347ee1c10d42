// `strata watch`: its part of the control API (docs/reference/events.md), and its client.
//
//   POST   /v1/watches      begins to listen
//   POST   /v1/watches/ID   the events since the last call; waits up to a second for one
//   DELETE /v1/watches/ID   ends it
#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/gateway/journal_route.h"

namespace strata::events {
class Feed;
}  // namespace strata::events
namespace strata::object {
class ObjectStore;
}  // namespace strata::object

namespace strata::notifications {

inline constexpr const char* kWatchesPath = "/v1/watches";

// Both outlive the route.
[[nodiscard]] gateway::AsyncControlRoute watch_route(events::Feed& feed,
                                                     object::ObjectStore& store);

struct WatchOptions {
  std::string bucket;
  std::string prefix;
  std::string suffix;
  std::vector<std::string> events;  // empty: all
  uint64_t count = 0;               // 0: no end
  uint64_t timeout_ms = 0;          // 0: none
};
struct WatchCallbacks {
  std::function<Result<nlohmann::json>(std::string_view method, const std::string& path,
                                       const std::string& body)>
      ask;
  std::function<void(const nlohmann::json& event)> show;
  std::function<void(std::string_view line)> note;
};
// Prints events until the count or the timeout is reached. kTimeout if too few arrived.
[[nodiscard]] Status follow_watch(const WatchOptions& options, const WatchCallbacks& callbacks);
// Formats an event as a human-readable line.
[[nodiscard]] std::string watch_line(const nlohmann::json& event);

}  // namespace strata::notifications
