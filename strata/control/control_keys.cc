// Handles /v1/keys: list, create and rotate master keys.
#include "strata/control/control_keys.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::app {
namespace {

nlohmann::json key_json(const encryption::KeyInfo& key) {
  return {{"name", key.name},
          {"generation", key.generation},
          {"generations", key.generations},
          {"created_ms", key.created.time_since_epoch().count()}};
}

ControlResponse list_keys(encryption::KeyRing& keys) {
  Status read = keys.reload();
  if (read.ok()) read = keys.check_not_lost();
  if (!read.ok()) return control_error(read.error());
  nlohmann::json body;
  nlohmann::json& list = body["keys"] = nlohmann::json::array();
  for (const encryption::KeyInfo& key : keys.list()) list.push_back(key_json(key));
  return {200, codec::dump_json(body)};
}

// The key that was made or rotated, as it is now.
Result<nlohmann::json> apply_key_action(encryption::KeyRing& keys, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  if (action == "create") {
    TRY(keys.create(name));
  } else if (action == "rotate") {
    TRY(keys.rotate(name));
  } else {
    return Error(Code::kInvalidArgument, "an action is create or rotate");
  }
  for (const encryption::KeyInfo& key : keys.list()) {
    if (key.name == name) return key_json(key);
  }
  return Error(Code::kInternal, "the key is not in the list");
}

}  // namespace

ControlRoute keys_route(encryption::KeyRing& keys) {
  return [&keys](const std::string& method, const std::string& path, const std::string& body) {
    if (path != kKeysPath) return control_error(Error(Code::kNotFound, "there is no " + path));
    if (method == "GET") return list_keys(keys);
    if (method != "POST") {
      return control_error(Error(Code::kUnsupported, path + " takes GET and POST"));
    }
    const Result<nlohmann::json> applied = apply_key_action(keys, body);
    return applied.ok() ? ControlResponse{200, codec::dump_json(*applied)}
                        : control_error(applied.error());
  };
}

}  // namespace strata::app
