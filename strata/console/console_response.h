// The console's JSON responses, and the error reasons that it adds to the control API's.
#pragma once

#include <nlohmann/json.hpp>
#include <string_view>

#include "common/base/codec/json.h"
#include "common/gateway/response.h"

namespace strata::app {

// Reasons of errors that the page tells apart: each is sent as the error's code.
inline constexpr std::string_view kInsecureReason = "insecure_connection";
inline constexpr std::string_view kForeignOriginReason = "foreign_origin";
inline constexpr std::string_view kSignedOutReason = "signed_out";
inline constexpr std::string_view kTooManyTriesReason = "too_many_tries";
inline constexpr std::string_view kInvalidRequestReason = "invalid_request";

[[nodiscard]] inline gateway::Response json_response(int status, const nlohmann::json& value) {
  gateway::Response response =
      gateway::text_response(status, "application/json", codec::dump_json(value));
  response.head.headers.add("cache-control", "no-store");
  return response;
}

}  // namespace strata::app
