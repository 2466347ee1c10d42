// The client side of `strata watch`: polls the control API and formats events.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/deadline.h"
#include "common/base/parse.h"
#include "common/codec/json.h"
#include "objstore/hooks/watch.h"

namespace strata::hooks {
namespace {

// How many events were shown.
Result<uint64_t> show_watched(const std::string& path, const WatchWish& wish,
                              const WatchHands& hands) {
  const Deadline end = wish.timeout_ms == 0
                           ? Deadline::never()
                           : Deadline::after(std::chrono::milliseconds(wish.timeout_ms));
  uint64_t shown = 0;
  while (!end.passed(std::chrono::steady_clock::now())) {
    TRY_ASSIGN(const nlohmann::json heard, hands.ask("POST", path, ""));
    TRY_ASSIGN(const uint64_t missed, codec::json_u64(heard, "missed"));
    for (const nlohmann::json& event : heard.value("events", nlohmann::json::array())) {
      hands.show(event);
      if (++shown == wish.count) return shown;
    }
    if (missed > 0) hands.note(fmt::format("{} events came too fast and are left out", missed));
  }
  return shown;
}

}  // namespace

Status follow_watch(const WatchWish& wish, const WatchHands& hands) {
  const nlohmann::json body = {{"bucket", wish.bucket},
                               {"prefix", wish.prefix},
                               {"suffix", wish.suffix},
                               {"events", wish.events}};
  TRY_ASSIGN(const nlohmann::json begun, hands.ask("POST", kWatchesPath, codec::dump_json(body)));
  TRY_ASSIGN(const std::string id, codec::json_string(begun, "id"));
  hands.note("watching " + wish.bucket);
  const std::string path = fmt::format("{}/{}", kWatchesPath, id);
  TRY_ASSIGN(const uint64_t shown, show_watched(path, wish, hands));
  (void)hands.ask("DELETE", path, "");  // else it ends by itself
  if (shown >= wish.count) return {};
  return Error(Code::kTimeout, fmt::format("{} of {} events came in time", shown, wish.count));
}

std::string watch_line(const nlohmann::json& event) {
  const auto text = [&event](const char* name) { return event.at(name).get<std::string>(); };
  std::string line =
      fmt::format("{}  {:<13} {:>10}  {}/{}", text("time"), text("event"),
                  format_size(event.at("size").get<uint64_t>()), text("bucket"), text("key"));
  if (!event.at("version_id").is_null()) line += "  version " + text("version_id");
  const std::string cause = text("api") + " " + text("operation");
  if (!trim(cause).empty()) line += fmt::format("  ({})", trim(cause));
  return line + "\n";
}

}  // namespace strata::hooks
