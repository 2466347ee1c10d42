// The codecs of JSON's scalars, and the parts of the other codecs that need nlohmann::json.
#include "common/base/codec/json_codec.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"

namespace strata::codec {
namespace {

bool is_int64(const nlohmann::json& value) {
  if (!value.is_number_unsigned()) return value.is_number_integer();
  return value.get<uint64_t>() <= static_cast<uint64_t>(std::numeric_limits<int64_t>::max());
}

bool is_uint64(const nlohmann::json& value) {
  return value.is_number_unsigned() || (value.is_number_integer() && value.get<int64_t>() >= 0);
}

}  // namespace

bool JsonInput::is_null() const {
  return value.is_null();
}

Error JsonInput::must_be(std::string_view expected) const {
  return {Code::kInvalidArgument,
          member.empty() ? fmt::format("the JSON must be {}", expected)
                         : fmt::format("the member '{}' must be {}", member, expected)};
}

void JsonSchema::set_type(const char* type) const {
  node["type"] = type;
}

JsonSchema JsonSchema::nest(const char* type, const char* keyword) const {
  set_type(type);
  return {node[keyword], components};
}

template <typename T>
Status JsonCodec<T>::read(const JsonInput& in, T& value) {
  if constexpr (std::same_as<T, bool>) {
    if (!in.value.is_boolean()) return in.must_be("true or false");
  } else if constexpr (std::same_as<T, double>) {
    if (!in.value.is_number()) return in.must_be("a number");
  } else if constexpr (std::same_as<T, int64_t>) {
    if (!is_int64(in.value)) return in.must_be("a whole number");
  } else if constexpr (std::same_as<T, uint64_t>) {
    if (!is_uint64(in.value)) return in.must_be("a whole number, 0 or greater");
  } else if constexpr (std::same_as<T, std::string>) {
    if (!in.value.is_string()) return in.must_be("a string");
  } else {
    static_assert(std::same_as<T, nlohmann::json>, "this type has no JsonCodec");
  }
  value = in.value.get<T>();
  return {};
}

template <typename T>
void JsonCodec<T>::write(const T& value, nlohmann::json& out) {
  out = value;
}

template <typename T>
void JsonCodec<T>::describe(const JsonSchema& schema) {
  detail::make_object(schema.node);
  if (std::integral<T>) schema.set_type(std::same_as<T, bool> ? "boolean" : "integer");
  if (std::integral<T> && !std::same_as<T, bool>) schema.node["format"] = "int64";
  if (std::same_as<T, uint64_t>) schema.node["minimum"] = 0;
  if (std::same_as<T, double>) schema.set_type("number");
  if (std::same_as<T, std::string>) schema.set_type("string");
}

template struct JsonCodec<bool>;
template struct JsonCodec<double>;
template struct JsonCodec<int64_t>;
template struct JsonCodec<uint64_t>;
template struct JsonCodec<std::string>;
template struct JsonCodec<nlohmann::json>;

namespace detail {

Status read_items(const JsonInput& in, const ReadElement& read) {
  if (!in.value.is_array()) return in.must_be("a list");
  const std::string member = fmt::format("{}[]", in.member);
  for (const nlohmann::json& item : in.value) TRY(read({item, member, in.unknown}));
  return {};
}

Status read_members(const JsonInput& in, const ReadElement& read) {
  if (!in.value.is_object()) return in.must_be("an object");
  for (const auto& member : in.value.items()) TRY(read({member.value(), member.key(), in.unknown}));
  return {};
}

void make_array(nlohmann::json& out) {
  out = nlohmann::json::array();
}

void make_object(nlohmann::json& out) {
  out = nlohmann::json::object();
}

nlohmann::json& add_item(nlohmann::json& array) {
  return array.emplace_back();
}

nlohmann::json& add_member(nlohmann::json& object, const std::string& name) {
  return object[name];
}

Result<int64_t> read_integer(const JsonInput& in, int64_t least, int64_t most) {
  if (is_int64(in.value)) {
    const auto value = in.value.get<int64_t>();
    if (value >= least && value <= most) return value;
  }
  return in.must_be(fmt::format("a whole number from {} to {}", least, most));
}

Result<size_t> read_name(const JsonInput& in, std::span<const std::string_view> names) {
  if (in.value.is_string()) {
    const auto found = std::ranges::find(names, in.value.get_ref<const std::string&>());
    if (found != names.end()) return static_cast<size_t>(found - names.begin());
  }
  return in.must_be(fmt::format("one of {}", fmt::join(names, ", ")));
}

void describe_names(const JsonSchema& schema, std::span<const std::string_view> names) {
  schema.set_type("string");
  for (const std::string_view name : names) schema.node["enum"].push_back(name);
}

Status decode(std::string_view text, const JsonLimits& limits, const JsonType& type, void* value) {
  TRY_ASSIGN(const nlohmann::json tree, parse_json(text, limits));
  return type.read({tree, {}}, value);
}

std::string encode(const JsonType& type, const void* value, int indent) {
  nlohmann::json tree;
  type.write(value, tree);
  return dump_json(tree, indent);
}

}  // namespace detail
}  // namespace strata::codec
