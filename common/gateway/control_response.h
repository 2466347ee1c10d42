// A response of the control API, and the form of its errors.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::gateway {

struct ControlResponse {
  int status = 200;
  std::string body;  // JSON
};
[[nodiscard]] ControlResponse control_error(const Error& error);

// Maps an error code to the control API's HTTP status.
[[nodiscard]] int control_status(Code code) noexcept;

// {"error": {"code": ..., "message": ...}}
[[nodiscard]] std::string control_error_body(std::string_view code, std::string_view message);

}  // namespace strata::gateway
