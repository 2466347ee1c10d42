// Entries of JSON_FIELDS for what users write by hand: numbers may be strings, and may carry units.
// Each is written in its plain form.
#pragma once

#include <nlohmann/json.hpp>

#include "common/base/codec/json_fields.h"

namespace strata::lenient {

// A string, or the digits of a number.
[[nodiscard]] Result<std::string> read_text(const codec::JsonInput& in);
[[nodiscard]] Result<uint64_t> read_count(const codec::JsonInput& in, uint64_t least,
                                          uint64_t most);

// Reads by kRead(in, kLimits...), which also takes a string or, in place of a string, a number.
template <typename T, auto kRead, auto... kLimits>
struct Codec : codec::JsonCodec<T> {
  static Status read(const codec::JsonInput& in, T& value) {
    TRY_ASSIGN(value, kRead(in, kLimits...));
    return {};
  }
  static void describe(const codec::JsonSchema& schema) {
    codec::JsonCodec<T>::describe(schema);
    if (schema.components != nullptr) return;
    nlohmann::json& type = schema.node["type"];
    type = nlohmann::json::array({type, type == "string" ? "number" : "string"});
  }
};

// Refuses "", which stands for an absent member.
[[nodiscard]] codec::JsonField text(std::string& member);
[[nodiscard]] codec::JsonField text(std::optional<std::string>& member);
// A list of strings, or one string.
[[nodiscard]] codec::JsonField names(std::vector<std::string>& member);
// A number of bytes, or as in "64K".
[[nodiscard]] codec::JsonField size(std::optional<uint64_t>& member);
// A number of that unit, or as in "250ms" and "40d".
[[nodiscard]] codec::JsonField milliseconds(std::optional<double>& member);
[[nodiscard]] codec::JsonField seconds(double& member);
// From 0 to 1, or as in "5%".
[[nodiscard]] codec::JsonField fraction(std::optional<double>& member);

template <uint64_t kLeast = 0, uint64_t kMost = UINT64_MAX>
[[nodiscard]] codec::JsonField count(std::optional<uint64_t>& member) {
  return codec::json_field::via<Codec<std::optional<uint64_t>, read_count, kLeast, kMost>>(member);
}

// A value that is written back exactly as the user gave it.
template <typename T>
struct AsGiven {
  nlohmann::json json;
  T value{};
};

}  // namespace strata::lenient

template <typename T>
struct strata::codec::JsonCodec<strata::lenient::AsGiven<T>> {
  static Status read(const JsonInput& in, lenient::AsGiven<T>& given) {
    given.json = in.value;
    return JsonCodec<T>::read(in, given.value);
  }
  static void write(const lenient::AsGiven<T>& given, nlohmann::json& out) { out = given.json; }
  static void describe(const JsonSchema& schema) { JsonCodec<T>::describe({schema.node}); }
};
