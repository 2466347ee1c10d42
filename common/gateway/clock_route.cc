// Reads and advances the movable clock for the control API.
#include "common/gateway/clock_route.h"

#include <cmath>
#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

constexpr codec::JsonLimits kClockRequest{.bytes_max = 1024, .depth_max = 1, .values_max = 16};

Result<std::chrono::seconds> advance_in(const std::string& body) {
  const nlohmann::json request = codec::json_or_null(body, kClockRequest);
  const bool alone = request.is_object() && request.size() == 1;
  const nlohmann::json amount =
      alone ? request.value("advance", nlohmann::json()) : nlohmann::json();
  double seconds = 0;
  if (amount.is_number()) {
    seconds = amount.get<double>();
  } else if (amount.is_string()) {
    TRY_ASSIGN(const uint64_t milliseconds, parse_duration_ms(amount.get<std::string>()));
    seconds = static_cast<double>(milliseconds) / 1000;
  } else {
    return Error(Code::kInvalidArgument, R"(send {"advance": "40d"} or {"advance": SECONDS})");
  }
  if (seconds < 0) return Error(Code::kInvalidArgument, "the clock only goes forward");
  if (seconds > static_cast<double>(io::kClockOffsetMax.count())) {
    return Error(Code::kOutOfRange, "the clock can be 100 years ahead at most");
  }
  if (seconds != std::floor(seconds)) {
    return Error(Code::kInvalidArgument, "the clock moves by whole seconds");
  }
  return std::chrono::seconds(static_cast<int64_t>(seconds));
}

}  // namespace

ControlRoute clock_route(const io::MovableClock& clock,
                         std::function<Status(std::chrono::seconds)> advance) {
  return [&clock, advance = std::move(advance)](const std::string& method, const std::string& path,
                                                const std::string& body) -> ControlResponse {
    if (!path.ends_with("/clock")) {
      return control_error(Error(Code::kNotFound, "there is nothing below the clock's path"));
    }
    if (method == "POST") {
      const Result<std::chrono::seconds> by = advance_in(body);
      const Status moved = by.ok() ? advance(*by) : Status(by.error());
      if (!moved.ok()) return control_error(moved.error());
    } else if (method != "GET") {
      return control_error(Error(Code::kUnsupported, "GET shows the clock, and POST advances it"));
    }
    return {200, codec::dump_json({{"now", codec::format_iso8601(clock.wall_now())},
                                   {"offset_seconds", clock.offset().count()}})};
  };
}

}  // namespace strata::gateway
