// JsonCodec<T>: reads, writes and describes a C++ type as JSON. Structs: json_fields.h.
//
// The templates are thin and need only nlohmann's forward declarations, which keeps builds short.
// Thread rule: pure.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <functional>
#include <limits>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec/json_reader.h"

namespace strata::codec {

enum class UnknownMembers : uint8_t { kIgnore, kRefuse };

struct JsonInput {
  const nlohmann::json& value;
  std::string_view member;  // for errors; empty: the whole document
  UnknownMembers unknown = UnknownMembers::kIgnore;

  [[nodiscard]] bool is_null() const;
  // kInvalidArgument: "the member 'size' must be EXPECTED".
  [[nodiscard]] Error must_be(std::string_view expected) const;
};

// A JSON Schema under construction.
struct JsonSchema {
  nlohmann::json& node;
  // Null: describe what read() accepts. Else describe what write() gives, and put each struct here
  // under its name, with a reference to OpenAPI's #/components/schemas in its place.
  nlohmann::json* components = nullptr;

  void set_type(const char* type) const;
  // Sets the type, and returns the schema under `keyword`, such as "items".
  [[nodiscard]] JsonSchema nest(const char* type, const char* keyword) const;
};

// Defined for bool, double, int64_t, uint64_t, std::string and nlohmann::json (any value).
// Specialise it for a type with a form of its own.
template <typename T>
struct JsonCodec {
  static Status read(const JsonInput& in, T& value);
  static void write(const T& value, nlohmann::json& out);
  static void describe(const JsonSchema& schema);
};

extern template struct JsonCodec<bool>;
extern template struct JsonCodec<double>;
extern template struct JsonCodec<int64_t>;
extern template struct JsonCodec<uint64_t>;
extern template struct JsonCodec<std::string>;
extern template struct JsonCodec<nlohmann::json>;

// A codec with its type erased.
struct JsonType {
  Status (*read)(const JsonInput& in, void* value);
  void (*write)(const void* value, nlohmann::json& out);
  void (*describe)(const JsonSchema& schema);
};

template <typename T, typename Codec = JsonCodec<T>>
inline constexpr JsonType kJsonType{
    [](const JsonInput& in, void* value) { return Codec::read(in, *static_cast<T*>(value)); },
    [](const void* value, nlohmann::json& out) {
      Codec::write(*static_cast<const T*>(value), out);
    },
    &Codec::describe};

namespace detail {
using ReadElement = std::function<Status(const JsonInput& element)>;
[[nodiscard]] Status read_items(const JsonInput& in, const ReadElement& read);
[[nodiscard]] Status read_members(const JsonInput& in, const ReadElement& read);
void make_array(nlohmann::json& out);
void make_object(nlohmann::json& out);
[[nodiscard]] nlohmann::json& add_item(nlohmann::json& array);
[[nodiscard]] nlohmann::json& add_member(nlohmann::json& object, const std::string& name);
[[nodiscard]] Result<int64_t> read_integer(const JsonInput& in, int64_t least, int64_t most);
[[nodiscard]] Result<size_t> read_name(const JsonInput& in,
                                       std::span<const std::string_view> names);
void describe_names(const JsonSchema& schema, std::span<const std::string_view> names);
[[nodiscard]] Status decode(std::string_view text, const JsonLimits& limits, const JsonType& type,
                            void* value);
[[nodiscard]] std::string encode(const JsonType& type, const void* value, int indent);
}  // namespace detail

template <std::integral T>
  requires(sizeof(T) < sizeof(int64_t) && !std::same_as<T, bool>)
struct JsonCodec<T> {
  using Wide = std::conditional_t<std::is_signed_v<T>, int64_t, uint64_t>;
  static Status read(const JsonInput& in, T& value) {
    using Limits = std::numeric_limits<T>;
    TRY_ASSIGN(const int64_t wide, detail::read_integer(in, Limits::min(), Limits::max()));
    value = static_cast<T>(wide);
    return {};
  }
  static void write(const T& value, nlohmann::json& out) { JsonCodec<Wide>::write(value, out); }
  static void describe(const JsonSchema& schema) { JsonCodec<Wide>::describe(schema); }
};

// A duration is a count of its own unit.
template <typename Period>
struct JsonCodec<std::chrono::duration<int64_t, Period>> : JsonCodec<int64_t> {
  using Duration = std::chrono::duration<int64_t, Period>;
  static Status read(const JsonInput& in, Duration& value) {
    int64_t count = 0;
    TRY(JsonCodec<int64_t>::read(in, count));
    value = Duration(count);
    return {};
  }
  static void write(const Duration& value, nlohmann::json& out) {
    JsonCodec<int64_t>::write(value.count(), out);
  }
};

// A time is its duration since 1970.
template <typename Duration>
struct JsonCodec<std::chrono::sys_time<Duration>> : JsonCodec<Duration> {
  static Status read(const JsonInput& in, std::chrono::sys_time<Duration>& value) {
    Duration since{};
    TRY(JsonCodec<Duration>::read(in, since));
    value = std::chrono::sys_time<Duration>(since);
    return {};
  }
  static void write(const std::chrono::sys_time<Duration>& value, nlohmann::json& out) {
    JsonCodec<Duration>::write(value.time_since_epoch(), out);
  }
};

// Names the values 0, 1, ... of an enum. Write it after the enum, in the same namespace.
#define JSON_NAMES(Enum, ...)                              \
  constexpr auto json_names(Enum /*any*/) {                \
    return std::to_array<std::string_view>({__VA_ARGS__}); \
  }

template <typename Enum>
[[nodiscard]] constexpr std::string_view json_name(Enum value) {
  return json_names(value).at(static_cast<size_t>(value));
}

template <typename Enum>
  requires std::is_enum_v<Enum>
struct JsonCodec<Enum> {
  static Status read(const JsonInput& in, Enum& value) {
    TRY_ASSIGN(const size_t index, detail::read_name(in, json_names(Enum())));
    value = static_cast<Enum>(index);
    return {};
  }
  static void write(const Enum& value, nlohmann::json& out) {
    JsonCodec<std::string>::write(std::string(json_name(value)), out);
  }
  static void describe(const JsonSchema& schema) {
    detail::describe_names(schema, json_names(Enum()));
  }
};

template <typename T>
struct JsonCodec<std::optional<T>> {
  static Status read(const JsonInput& in, std::optional<T>& value) {
    value.reset();
    return in.is_null() ? Status() : JsonCodec<T>::read(in, value.emplace(T{}));
  }
  static void write(const std::optional<T>& value, nlohmann::json& out) {
    if (value) JsonCodec<T>::write(*value, out);
  }
  static void describe(const JsonSchema& schema) { JsonCodec<T>::describe(schema); }
};

// A vector, deque or set.
template <typename List>
  requires(
      !std::same_as<List, nlohmann::json> && !std::same_as<List, std::string> &&
      !requires { typename List::mapped_type; } && requires { typename List::allocator_type; })
struct JsonCodec<List> {
  using Item = typename List::value_type;
  static Status read(const JsonInput& in, List& list) {
    list.clear();
    return detail::read_items(in, [&list](const JsonInput& element) -> Status {
      Item item{};
      TRY(JsonCodec<Item>::read(element, item));
      list.insert(list.end(), std::move(item));
      return {};
    });
  }
  static void write(const List& list, nlohmann::json& out) {
    detail::make_array(out);
    for (const Item& item : list) JsonCodec<Item>::write(item, detail::add_item(out));
  }
  static void describe(const JsonSchema& schema) {
    JsonCodec<Item>::describe(schema.nest("array", "items"));
  }
};

template <typename T, typename Less>
struct JsonCodec<std::map<std::string, T, Less>> {
  static Status read(const JsonInput& in, std::map<std::string, T, Less>& map) {
    map.clear();
    return detail::read_members(in, [&map](const JsonInput& element) {
      return JsonCodec<T>::read(element, map[std::string(element.member)]);
    });
  }
  static void write(const std::map<std::string, T, Less>& map, nlohmann::json& out) {
    detail::make_object(out);
    for (const auto& [name, value] : map) JsonCodec<T>::write(value, detail::add_member(out, name));
  }
  static void describe(const JsonSchema& schema) {
    JsonCodec<T>::describe(schema.nest("object", "additionalProperties"));
  }
};

// kInvalidArgument names the member that does not fit.
template <typename T>
[[nodiscard]] Result<T> read_json(const nlohmann::json& tree,
                                  UnknownMembers unknown = UnknownMembers::kIgnore) {
  T value{};
  TRY(JsonCodec<T>::read({tree, {}, unknown}, value));
  return value;
}

// The caller includes nlohmann/json.hpp.
template <typename T, typename Tree = nlohmann::json>
[[nodiscard]] Tree write_json(const T& value) {
  Tree tree;
  JsonCodec<T>::write(value, tree);
  return tree;
}

// The same from and to text. Members are written in alphabetical order.
template <typename T>
[[nodiscard]] Result<T> decode_json(std::string_view text, const JsonLimits& limits) {
  T value{};
  TRY(detail::decode(text, limits, kJsonType<T>, &value));
  return value;
}

template <typename T>
[[nodiscard]] std::string encode_json(const T& value, int indent = -1) {
  return detail::encode(kJsonType<T>, &value, indent);
}

}  // namespace strata::codec
