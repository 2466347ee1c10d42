// Handles /v1/ublk: list, create and remove devices.
#include "strata/control/control_ublk.h"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

nlohmann::json device_json(const exports::UblkStatus& one) {
  return {{"volume", one.record.volume},
          {"device", ublk::block_path(one.record.number)},
          {"read_only", one.record.read_only},
          {"queues", one.queues},
          {"recoverable", one.recoverable},
          {"zero_copy", one.zero_copy},
          {"problem", one.problem}};
}

Result<exports::UblkStatus> make_device(exports::UblkDevices& devices, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  exports::UblkSpec wanted;
  TRY_ASSIGN(wanted.volume, codec::json_string(request, "volume"));
  TRY_ASSIGN(wanted.read_only, codec::json_flag(request, "read_only"));
  TRY_ASSIGN(wanted.copy, codec::json_flag(request, "copy"));
  if (request.contains("token")) {
    TRY_ASSIGN(wanted.token, codec::json_string(request, "token"));
  }
  if (request.contains("queues")) {
    TRY_ASSIGN(const uint64_t queues, codec::json_u64(request, "queues"));
    wanted.queues = static_cast<uint32_t>(std::min<uint64_t>(queues, UINT32_MAX));
  }
  if (request.contains("sector_bytes")) {
    TRY_ASSIGN(const uint64_t bytes, codec::json_u64(request, "sector_bytes"));
    wanted.sector_bytes = static_cast<uint32_t>(std::min<uint64_t>(bytes, UINT32_MAX));
  }
  return devices.add(wanted);
}

Status end_device(exports::UblkDevices& devices, const std::string& volume,
                  const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const bool force, codec::json_flag(request, "force"));
  return devices.remove(volume, force);
}

ControlResponse handle_ublk(exports::UblkDevices& devices, const std::string& method,
                            std::string_view rest, const std::string& text) {
  if (rest.empty() && method == "GET") {
    nlohmann::json body;
    body["devices"] = nlohmann::json::array();
    for (const exports::UblkStatus& one : devices.list())
      body["devices"].push_back(device_json(one));
    return {200, codec::dump_json(body)};
  }
  if (rest.empty() && method == "POST") {
    const Result<exports::UblkStatus> made = make_device(devices, text);
    if (!made.ok()) return control_error(made.error());
    return {201, codec::dump_json(device_json(*made))};
  }
  constexpr std::string_view kEnd = "/end";
  if (rest.ends_with(kEnd) && method == "POST") {
    const std::string volume(rest.substr(1, rest.size() - kEnd.size() - 1));
    const Status ended = end_device(devices, volume, text);
    return ended.ok() ? ControlResponse{200, "{}"} : control_error(ended.error());
  }
  return control_error(
      Error(Code::kUnsupported, "ublk devices take GET and POST, and POST at /v1/ublk/NAME/end"));
}

}  // namespace

ControlRoute ublk_route(exports::UblkDevices& devices) {
  return [&devices](const std::string& method, const std::string& path, const std::string& body) {
    return handle_ublk(devices, method, std::string_view(path).substr(std::strlen(kUblkPath)),
                       body);
  };
}

}  // namespace strata::app
