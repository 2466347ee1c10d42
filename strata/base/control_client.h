// The client of the control API, by which commands call the running server.
#pragma once

#include <chrono>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/gateway/route.h"
#include "strata/base/exit_codes.h"

namespace strata::app {

inline constexpr std::chrono::seconds kResponseTimeout{60};

// Calls the data folder's server. kClosed if none responds; other errors are the server's. With a
// longer timeout than the usual one, a terminal shows how long the call has taken.
[[nodiscard]] Result<nlohmann::json> call_server(const std::string& data, std::string_view method,
                                                 std::string_view target, std::string_view body,
                                                 std::chrono::seconds timeout = kResponseTimeout);

// The response as the server sent it.
template <typename Route>
[[nodiscard]] Result<nlohmann::json> call_for_json(
    const std::string& data, const Route& route, const typename Route::Request& request,
    std::chrono::seconds timeout = kResponseTimeout) {
  const gateway::EncodedRequest encoded =
      gateway::encode_request(route.info, codec::kJsonType<typename Route::Request>, &request);
  // The server would take the path for that of the whole list.
  if (encoded.path.ends_with('/')) return Error(Code::kInvalidArgument, "the name is empty");
  return call_server(data, route.info.method, encoded.path, encoded.body, timeout);
}

// The error for a response that does not fit its type.
[[nodiscard]] Error not_understood(const Error& why);

template <typename Response>
[[nodiscard]] Result<Response> read_response(const nlohmann::json& json) {
  Result<Response> response = codec::read_json<Response>(json);
  if (!response.ok()) return not_understood(response.error());
  return response;
}

// The response's strings are not escaped for a terminal.
template <typename Route>
[[nodiscard]] Result<typename Route::Response> call_route(
    const std::string& data, const Route& route, const typename Route::Request& request = {},
    std::chrono::seconds timeout = kResponseTimeout) {
  TRY_ASSIGN(const nlohmann::json json, call_for_json(data, route, request, timeout));
  return read_response<typename Route::Response>(json);
}

// Prints "strata: message" to standard error and gives the exit status that fits: kUsage for
// kInvalidArgument, whether this process or the server found it.
[[nodiscard]] ExitCode report(const Error& error);
// The same without kUsage, for work on a file or device of the user. There kInvalidArgument is
// about its content or state, and the command line may be right.
[[nodiscard]] ExitCode report_failure(const Error& error);

}  // namespace strata::app
