// Handles /v1/exports: list, create and end vhost-user exports.
#include "strata/control/control_exports.h"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

nlohmann::json export_json(const exports::VhostExport& one) {
  return {{"volume", one.volume},       {"socket", one.socket},       {"queues", one.queues},
          {"read_only", one.read_only}, {"connected", one.connected}, {"problem", one.problem}};
}

Result<exports::VhostExport> add_export(exports::VhostExports& exports, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  exports::VhostExport wanted;
  TRY_ASSIGN(wanted.volume, codec::json_string(request, "volume"));
  TRY_ASSIGN(wanted.socket, codec::json_string(request, "socket"));
  TRY_ASSIGN(wanted.read_only, codec::json_flag(request, "read_only"));
  if (request.contains("queues")) {
    TRY_ASSIGN(const uint64_t queues, codec::json_u64(request, "queues"));
    wanted.queues = static_cast<uint32_t>(std::min<uint64_t>(queues, UINT32_MAX));
  }
  return exports.add(std::move(wanted));
}

Status end_export(exports::VhostExports& exports, const std::string& volume,
                  const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string socket, codec::json_string(request, "socket"));
  TRY_ASSIGN(const bool in_use, codec::json_flag(request, "in_use"));
  return exports.remove(volume, socket, in_use);
}

ControlResponse handle_exports(exports::VhostExports& exports, const std::string& method,
                               std::string_view rest, const std::string& text) {
  if (rest.empty() && method == "GET") {
    nlohmann::json body;
    body["exports"] = nlohmann::json::array();
    for (const exports::VhostExport& one : exports.list())
      body["exports"].push_back(export_json(one));
    return {200, codec::dump_json(body)};
  }
  if (rest.empty() && method == "POST") {
    const Result<exports::VhostExport> made = add_export(exports, text);
    if (!made.ok()) return control_error(made.error());
    return {201, codec::dump_json(export_json(*made))};
  }
  constexpr std::string_view kEnd = "/end";
  if (rest.ends_with(kEnd) && method == "POST") {
    const std::string volume(rest.substr(1, rest.size() - kEnd.size() - 1));
    const Status ended = end_export(exports, volume, text);
    return ended.ok() ? ControlResponse{200, "{}"} : control_error(ended.error());
  }
  return control_error(
      Error(Code::kUnsupported, "exports take GET and POST, and POST at /v1/exports/NAME/end"));
}

}  // namespace

ControlRoute exports_route(exports::VhostExports& exports) {
  return [&exports](const std::string& method, const std::string& path, const std::string& body) {
    return handle_exports(exports, method, std::string_view(path).substr(std::strlen(kExportsPath)),
                          body);
  };
}

}  // namespace strata::app
