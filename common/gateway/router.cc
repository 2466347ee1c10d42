// Finds a control call's route, builds its request from path and body, and runs the handler.
#include "common/gateway/router.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

Result<nlohmann::json> request_json(const Router::Entry& entry, const ControlCall& call) {
  nlohmann::json request = nlohmann::json::object();
  // A route that takes no body ignores one.
  const bool takes_body =
      entry.request != &codec::kJsonType<Empty> &&
      (entry.request != &codec::kJsonType<Named> || entry.info.path.find('{') == std::string::npos);
  if (entry.info.needs_body || (takes_body && !trim(call.body).empty())) {
    TRY_ASSIGN(request, codec::parse_json(call.body, codec::kJsonRequestBytesMax));
  }
  for (const auto& [name, value] : match_path(entry.info, call.path).value_or(PathParameters())) {
    if (!request.is_object()) return Error(Code::kInvalidArgument, "the request must be an object");
    request[name] = value;
  }
  return request;
}

}  // namespace

void Router::refuse(std::string prefix, Error why) {
  refusals_.emplace_back(std::move(prefix) + '/', std::move(why));
}

Result<const Router::Entry*> Router::find(const ControlCall& call) const {
  const Entry* found = nullptr;
  std::string methods;
  for (const Entry& entry : entries_) {
    if (entry.info.channel < call.channel || !match_path(entry.info, call.path)) continue;
    methods.append(methods.empty() ? "" : " and ").append(entry.info.method);
    if (entry.info.method != call.method) continue;
    if (found == nullptr ||
        std::ranges::count(entry.info.path, '{') < std::ranges::count(found->info.path, '{')) {
      found = &entry;
    }
  }
  if (found != nullptr) return found;
  if (!methods.empty()) {
    return Error(Code::kUnsupported, fmt::format("{} takes {}", call.path, methods));
  }
  for (const auto& [prefix, why] : refusals_) {
    if (call.channel != Channel::kNetwork && (call.path + '/').starts_with(prefix)) return why;
  }
  return Error(
      Code::kNotFound,
      fmt::format("the control API has no {}; /v1/openapi.json lists its paths", call.path));
}

Result<const Router::Entry*> Router::find_action(ControlCall& call) const {
  if (call.method != "POST") return Error(Code::kUnsupported, call.path + " takes POST");
  TRY_ASSIGN(const nlohmann::json body, codec::parse_json(call.body, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string action, codec::json_string(body, "action"));
  call.path += '/' + action;
  Result<const Entry*> found = find(call);
  if (!found.ok()) return Error(Code::kInvalidArgument, "there is no such action");
  return found;
}

async::Task<ControlResponse> Router::run(ControlCall call) const {
  if (call.path.ends_with('/')) call.path.pop_back();
  const bool by_action = std::ranges::count(action_paths_, call.path) != 0;
  const Result<const Entry*> found = by_action ? find_action(call) : find(call);
  if (!found.ok()) co_return control_error(found.error());
  const Entry& entry = **found;
  const Result<nlohmann::json> request = request_json(entry, call);
  if (!request.ok()) co_return control_error(request.error());
  const codec::JsonInput input{*request, {}, entry.info.unknown};
  Result<std::string> body = std::string();
  int status = entry.info.status;
  if (entry.waiting) {
    body = co_await entry.waiting(input);
  } else {
    auto work = [&] { return entry.blocking(input, call.channel, status); };
    body = co_await pool_.run(std::move(work));
  }
  if (!body.ok()) co_return control_error(body.error());
  ControlResponse response{status, std::move(*body)};
  co_return std::move(response);
}

}  // namespace strata::gateway
