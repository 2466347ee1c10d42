// Maps errors to control API statuses and JSON bodies.
#include "common/gateway/control_response.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::gateway {

std::string control_error_body(std::string_view code, std::string_view message) {
  return codec::dump_json({{"error", {{"code", code}, {"message", message}}}});
}

ControlResponse control_error(const Error& error) {
  return {control_status(error.code), control_error_body(code_name(error.code), error.message)};
}

int control_status(Code code) noexcept {
  switch (code) {
    case Code::kInvalidArgument:
    case Code::kOutOfRange:
      return 400;
    case Code::kPermissionDenied:
      return 403;
    case Code::kNotFound:
      return 404;
    case Code::kUnsupported:
      return 405;
    case Code::kAlreadyExists:
    case Code::kConflict:
    case Code::kPreconditionFailed:
      return 409;
    case Code::kTooLarge:
      return 413;
    case Code::kNoSpace:
      return 507;
    case Code::kBusy:
    case Code::kClosed:
    case Code::kTimeout:
      return 503;
    default:
      return 500;
  }
}

}  // namespace strata::gateway
