// ControlRoute: a JSON-in, JSON-out handler that the server mounts under a control API path.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::gateway {

struct ControlResponse {
  int status = 200;
  std::string body;  // JSON
};
[[nodiscard]] ControlResponse control_error(const Error& error);

// Handles all requests under one prefix. `path` is the full path without the query. Runs on a pool
// thread and may block.
using ControlRoute = std::function<ControlResponse(
    const std::string& method, const std::string& path, const std::string& body)>;

// Maps an error code to the control API's HTTP status.
[[nodiscard]] int control_status(Code code) noexcept;

// {"error": {"code": ..., "message": ...}}
[[nodiscard]] std::string control_error_body(std::string_view code, std::string_view message);

}  // namespace strata::gateway
