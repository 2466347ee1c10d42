// The client of the control API, by which commands call the running server.
#pragma once

#include <chrono>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "strata/base/exit_codes.h"

namespace strata::app {

inline constexpr std::chrono::seconds kResponseTimeout{60};

// Calls the data folder's server. kClosed if none responds; other errors are the server's.
[[nodiscard]] Result<nlohmann::json> call_server(const std::string& data, std::string_view method,
                                                 std::string_view target, std::string_view body,
                                                 std::chrono::seconds timeout = kResponseTimeout);

// The audience of the output. Programs get text verbatim; for people, user-supplied text is escaped
// (terminal.h).
enum class Reader { kPerson, kProgram };

// Formats the response, which must be an object, with `text` and prints it. Catches nlohmann's type
// errors.
[[nodiscard]] ExitCode print_response(
    const nlohmann::json& response, Reader reader,
    const std::function<std::string(const nlohmann::json&)>& text);

// Prints "strata: message" to standard error and gives the exit status that fits.
[[nodiscard]] ExitCode report(const Error& error);

}  // namespace strata::app
