// JSON parsing with default limits, member access and serialization.
#include "common/base/codec/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"

namespace strata::codec {
namespace {

// Sets the limit on values: real documents of maximum size average at least this many bytes each.
constexpr size_t kBytesOfValueMin = 4;
constexpr size_t kValuesAlways = 1024;

Error wrong_member(const char* name, std::string_view what) {
  return Error(Code::kInvalidArgument, fmt::format("the member '{}' must be {}", name, what));
}

}  // namespace

Result<nlohmann::json> parse_json(std::string_view text, size_t bytes_max) {
  return parse_json(
      text, JsonLimits{.bytes_max = bytes_max,
                       .depth_max = kJsonDepthMax,
                       .values_max = std::max(bytes_max / kBytesOfValueMin, kValuesAlways)});
}

std::string dump_json(const nlohmann::json& value, int indent) {
  return value.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<std::string> json_string(const nlohmann::json& object, const char* name) {
  if (!object.is_object() || !object.contains(name) || !object[name].is_string()) {
    return wrong_member(name, "a string");
  }
  return object[name].get<std::string>();
}

Result<uint64_t> json_u64(const nlohmann::json& object, const char* name) {
  if (!object.is_object() || !object.contains(name) || !object[name].is_number_unsigned()) {
    return wrong_member(name, "a whole number, 0 or greater");
  }
  return object[name].get<uint64_t>();
}

Result<bool> json_flag(const nlohmann::json& object, const char* name) {
  if (!object.is_object() || !object.contains(name)) return false;
  if (object[name].is_boolean()) return object[name].get<bool>();
  return wrong_member(name, "true or false");
}

}  // namespace strata::codec
