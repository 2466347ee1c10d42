// The client side of `strata watch`: polls the control API and formats events.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/deadline.h"
#include "common/base/parse.h"
#include "objstore/services/notifications/watch.h"

namespace strata::notifications {
namespace {

// Polls and prints events. Returns how many were shown.
Result<uint64_t> show_watched(const std::string& path, const WatchOptions& options,
                              const WatchCallbacks& callbacks) {
  const Deadline end = options.timeout_ms == 0
                           ? Deadline::never()
                           : Deadline::after(std::chrono::milliseconds(options.timeout_ms));
  uint64_t shown = 0;
  while (!end.passed(std::chrono::steady_clock::now())) {
    TRY_ASSIGN(const nlohmann::json batch, callbacks.ask("POST", path, ""));
    TRY_ASSIGN(const uint64_t missed, codec::json_u64(batch, "missed"));
    for (const nlohmann::json& event : batch.value("events", nlohmann::json::array())) {
      callbacks.show(event);
      if (++shown == options.count) return shown;
    }
    if (missed > 0) callbacks.note(fmt::format("{} events came too fast and are left out", missed));
  }
  return shown;
}

}  // namespace

Status follow_watch(const WatchOptions& options, const WatchCallbacks& callbacks) {
  const nlohmann::json body = {{"bucket", options.bucket},
                               {"prefix", options.prefix},
                               {"suffix", options.suffix},
                               {"events", options.events}};
  TRY_ASSIGN(const nlohmann::json begun,
             callbacks.ask("POST", kWatchesPath, codec::dump_json(body)));
  TRY_ASSIGN(const std::string id, codec::json_string(begun, "id"));
  callbacks.note("watching " + options.bucket);
  const std::string path = fmt::format("{}/{}", kWatchesPath, id);
  TRY_ASSIGN(const uint64_t shown, show_watched(path, options, callbacks));
  (void)callbacks.ask("DELETE", path, "");  // on failure, the watch expires
  if (shown >= options.count) return {};
  return Error(Code::kTimeout, fmt::format("{} of {} events came in time", shown, options.count));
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

}  // namespace strata::notifications
