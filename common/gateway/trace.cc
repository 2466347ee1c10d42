// Polls the journal route and formats trace lines.
#include "common/gateway/trace.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/deadline.h"

namespace strata::gateway {
namespace {

// This many maximum-size records fit within the command line's response limit.
constexpr uint64_t kTracePage = 250;
// Kept short, because the server keeps waiting after a reader disconnects.
constexpr int64_t kTraceWaitMs = 2000;

// The id of the newest record; the filters are checked on the way.
Result<uint64_t> newest_id(nlohmann::json query, const TraceCallbacks& callbacks) {
  query["after"] = UINT64_MAX;
  TRY_ASSIGN(const nlohmann::json found, callbacks.find(codec::dump_json(query)));
  return codec::json_u64(found, "last_id");
}

}  // namespace

Status follow_journal(const TraceOptions& options, const TraceCallbacks& callbacks) {
  using std::chrono::milliseconds;
  const Deadline end =
      options.timeout_ms ? Deadline::after(milliseconds(*options.timeout_ms)) : Deadline::never();
  nlohmann::json query = options.filters;
  TRY_ASSIGN(const uint64_t newest, newest_id(query, callbacks));
  uint64_t after = std::min(options.after.value_or(options.kept ? 0 : newest), newest);
  if (!options.kept) callbacks.note(fmt::format("following the requests after id {}", after));
  uint64_t shown = 0;
  for (bool more = true; more && (options.count == 0 || shown < options.count);) {
    const auto left =
        std::chrono::ceil<milliseconds>(end.when() - std::chrono::steady_clock::now());
    query["after"] = after;
    query["limit"] = options.count == 0 ? kTracePage : std::min(kTracePage, options.count - shown);
    query["wait_ms"] = options.kept ? 0 : std::clamp<int64_t>(left.count(), 0, kTraceWaitMs);
    TRY_ASSIGN(const nlohmann::json found, callbacks.find(codec::dump_json(query)));
    TRY_ASSIGN(after, codec::json_u64(found, "last_id"));
    TRY_ASSIGN(const uint64_t lost, codec::json_u64(found, "lost"));
    if (lost > 0)
      callbacks.note(fmt::format("{} requests left the journal before they were read", lost));
    for (const nlohmann::json& record : found.value("requests", nlohmann::json::array())) {
      callbacks.show(record);
      ++shown;
    }
    // Records that existed at the start are always read, however short the timeout.
    more = after < newest || (!options.kept && !end.passed(std::chrono::steady_clock::now()));
  }
  if (shown >= options.count) return {};
  return Error(Code::kTimeout, fmt::format("only {} of {} requests came", shown, options.count));
}

std::string trace_line(const nlohmann::json& record) {
  const auto text = [&](const char* name) { return record.value(name, std::string()); };
  const auto number = [&](const char* name) { return record.value(name, uint64_t{0}); };
  const auto milliseconds = [&](const char* name) {
    return static_cast<double>(number(name)) / 1000;
  };
  const uint64_t of_day = number("time_ms") % 86'400'000;
  std::string what = text("bucket");
  if (!text("key").empty()) what += "/" + text("key");
  std::string line = fmt::format(
      "{:02}:{:02}:{:02}.{:03} {:>5} {:8.1f} ms  {} {}", of_day / 3'600'000, of_day / 60'000 % 60,
      of_day / 1000 % 60, of_day % 1000,
      number("status") == 0 ? "reset" : std::to_string(number("status")),
      milliseconds("elapsed_us"), text("api").empty() ? "http" : text("api"),
      text("operation").empty() ? text("method") + " " + text("path") : text("operation"));
  if (!what.empty()) line += " " + what;
  if (!text("error").empty()) line += "  error=" + text("error");
  if (!text("rule").empty()) line += "  rule=" + text("rule");
  if (number("held_us") > 0) line += fmt::format("  held={:.1f}ms", milliseconds("held_us"));
  const std::string caller = text("caller");
  line += fmt::format("  in={} out={} by={}\n", number("bytes_in"), number("bytes_out"),
                      caller.empty() ? "nobody" : caller.substr(caller.rfind(':') + 1));
  return line;
}

}  // namespace strata::gateway
