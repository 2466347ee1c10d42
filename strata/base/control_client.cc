// Sends HTTP requests over the control socket, and maps errors to exit codes.
#include "strata/base/control_client.h"

#include <fmt/format.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/base/codec/json.h"
#include "common/net/http/server.h"
#include "strata/base/data_folder.h"
#include "strata/base/progress_line.h"
#include "strata/base/terminal.h"
#include "strata/options/options.h"

namespace strata::app {
namespace {

constexpr std::string_view kUnreachable = "unreachable";

// Names the server's owner when access is denied: " It belongs to user backup: ...". Else empty.
std::string owner_note(const std::string& socket, const std::string& data) {
  struct stat info{};
  if (::access(socket.c_str(), R_OK | W_OK) == 0 || errno != EACCES) return {};
  if (stat(socket.c_str(), &info) != 0 && stat(data.c_str(), &info) != 0) return {};
  const passwd* const owner = getpwuid(info.st_uid);
  const std::string name = owner == nullptr ? std::to_string(info.st_uid) : owner->pw_name;
  return fmt::format(
      "the server of {} belongs to user {}: run this command as that user or as root", data, name);
}

// Parses the server's error code, which decides the exit status.
Code code_from_name(std::string_view name) {
  for (int i = 0; i <= static_cast<int>(Code::kInternal); ++i) {
    if (code_name(static_cast<Code>(i)) == name) return static_cast<Code>(i);
  }
  return Code::kInternal;
}

}  // namespace

Result<nlohmann::json> call_server(const std::string& data, std::string_view method,
                                   std::string_view target, std::string_view body,
                                   std::chrono::seconds timeout) {
  const std::string socket = control_socket_path(data);
  std::optional<ProgressLine> progress;
  if (timeout > kResponseTimeout) progress.emplace(std::string("the server is working"));
  const Result<http::ClientResponse> response =
      http::request_over_unix(socket, method, target, body, timeout);
  if (!response.ok()) {
    std::string theirs = owner_note(socket, data);
    if (!theirs.empty()) return Error(Code::kPermissionDenied, kUnreachable, std::move(theirs));
    return Error(Code::kClosed, kUnreachable,
                 fmt::format("no server responds on {} ({}). Start one with `strata serve --data "
                             "{}`, or name the data folder of the running one with --data DIR or "
                             "STRATA_DATA, or its file with --config",
                             socket, response.error().message, data));
  }
  Result<nlohmann::json> parsed = codec::parse_json(response->body, codec::kOwnJson);
  if (!parsed.ok()) return not_understood(parsed.error());
  if (response->status < 300) return parsed;
  nlohmann::json& reply = *parsed;
  if (!reply.is_object() || !reply.contains("error")) {
    return Error(Code::kInternal, fmt::format("the server answered {} without saying why; its log "
                                              "may say more",
                                              response->status));
  }
  TRY_ASSIGN(const std::string code, codec::json_string(reply["error"], "code"));
  TRY_ASSIGN(std::string message, codec::json_string(reply["error"], "message"));
  return Error(code_from_name(code), std::move(message));
}

Error not_understood(const Error& why) {
  return {
      Code::kInternal,
      fmt::format(
          "the server's answer is not understood: use the client of the server's own version ({})",
          why.message)};
}

ExitCode report(const Error& error) {
  return error.code == Code::kInvalidArgument ? report_usage(error) : report_failure(error);
}

ExitCode report_failure(const Error& error) {
  print_error(error.message);
  if (error.reason == kUnreachable) return ExitCode::kUnreachable;
  return ExitCode::kFailed;
}

}  // namespace strata::app
