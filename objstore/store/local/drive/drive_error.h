// Puts a drive's path before an error's message, and keeps the message without it.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::drive {

// The name of the value that has the original message, for tables that show the path anyway.
inline constexpr std::string_view kMessageWithoutPath = "message_without_path";

[[nodiscard]] inline Error with_drive_path(const Error& error, const std::string& path) {
  return error.with_context("drive " + path).with(kMessageWithoutPath, error.message);
}

}  // namespace strata::drive
