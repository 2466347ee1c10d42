// JSON_FIELDS: declares a struct's JSON form once, for reading, writing and its schema.
//
//   struct Volume {
//     std::string name;
//     std::optional<uint64_t> iops;
//     WallTime created;
//     JSON_FIELDS(Volume, required(name), iops, named("created_ms", created))
//   };
//
// A member's JSON name is the last identifier of its entry, so renaming the member changes the
// format. A member that is absent or null keeps its default, and an empty optional is not written.
#pragma once

#include <initializer_list>

#include "common/base/codec/json_codec.h"

namespace strata::codec {

template <typename T>
inline constexpr bool kIsOptional = false;
template <typename T>
inline constexpr bool kIsOptional<std::optional<T>> = true;

struct JsonField;
// entries: the source text of `fields`, which gives their names.
using VisitFields = std::function<void(std::string_view type, std::string_view entries,
                                       std::initializer_list<JsonField> fields)>;
using FieldsOf = void (*)(void* object, const VisitFields& visit);

template <typename T>
void fields_of(void* object, const VisitFields& visit) {
  static_cast<T*>(object)->json_fields(visit);
}

// One entry of JSON_FIELDS, bound to a member of one object.
struct JsonField {
  enum class Omit : uint8_t { kNever, kNull, kEmpty };

  template <typename T>
    requires(!std::is_const_v<T> && !std::same_as<T, JsonField>)
  JsonField(T& member, const JsonType& codec = kJsonType<T>)  // NOLINT: implicit
      : value(&member), type(&codec), omit(kIsOptional<T> ? Omit::kNull : Omit::kNever) {}

  void* value;
  const JsonType* type;
  Omit omit;
  bool required = false;
  bool nullable = false;
  std::string_view name;
  FieldsOf flat = nullptr;
};

// The modifiers of an entry. They can be nested.
namespace json_field {

// Reading fails if the member is absent.
[[nodiscard]] JsonField required(JsonField field);
// Not written if it is false, 0, "", [] or {}.
[[nodiscard]] JsonField omit_empty(JsonField field);
// An empty optional is written as null.
[[nodiscard]] JsonField nullable(JsonField field);
[[nodiscard]] JsonField named(std::string_view name, JsonField field);

// Uses Codec, which has JsonCodec's three functions, in place of the type's own.
template <typename Codec, typename T>
[[nodiscard]] JsonField via(T& member) {
  return {member, kJsonType<T, Codec>};
}

// The fields of a struct appear as members of the enclosing object.
template <typename T>
[[nodiscard]] JsonField flat(T& member) {
  JsonField field(member);
  field.flat = fields_of<T>;
  return field;
}

}  // namespace json_field

#define JSON_FIELDS(Type, ...)                                         \
  void json_fields(const ::strata::codec::VisitFields& visit_fields) { \
    using namespace ::strata::codec::json_field;                       \
    visit_fields(#Type, #__VA_ARGS__, {__VA_ARGS__});                  \
  }

namespace detail {
[[nodiscard]] Status read_struct(const JsonInput& in, void* object, FieldsOf fields);
void write_struct(const void* object, FieldsOf fields, nlohmann::json& out);
void describe_struct(const JsonSchema& schema, void* object, FieldsOf fields);
}  // namespace detail

// A struct must not contain its own type: its schema would have no end.
template <typename T>
  requires(!std::same_as<T, nlohmann::json> && requires { &T::json_fields; })
struct JsonCodec<T> {
  static Status read(const JsonInput& in, T& value) {
    return detail::read_struct(in, &value, fields_of<T>);
  }
  static void write(const T& value, nlohmann::json& out) {
    detail::write_struct(&value, fields_of<T>, out);
  }
  static void describe(const JsonSchema& schema) {
    T value{};
    detail::describe_struct(schema, &value, fields_of<T>);
  }
};

}  // namespace strata::codec
