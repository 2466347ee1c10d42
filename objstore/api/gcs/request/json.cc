// Parses JSON request bodies and implements JsonWriter.
#include "objstore/api/gcs/request/json.h"

#include <algorithm>
#include <array>

#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

Error no_json(std::string why) {
  return {Code::kInvalidArgument, code::kParseError, "Parse Error: " + std::move(why)};
}

bool needs_escape(char c) noexcept {
  return static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\';
}

void append_escaped(std::string& out, char c) {
  constexpr std::string_view kHex = "0123456789abcdef";
  if (c == '"' || c == '\\') {
    out += '\\';
    out += c;
    return;
  }
  if (c == '\n') {
    out += "\\n";
    return;
  }
  const auto byte = static_cast<unsigned char>(c);
  out += "\\u00";
  out += kHex[byte >> 4];
  out += kHex[byte & 15];
}

}  // namespace

Result<Json> parse_json_object(std::string_view text) {
  text = trim(text);
  if (text.empty()) return Json::object();
  if (text.size() > kJsonBytesMax) return no_json("the document is too long");
  Result<Json> parsed = codec::parse_json(
      text, {.bytes_max = kJsonBytesMax, .depth_max = kJsonDepthMax, .values_max = kJsonValuesMax});
  if (!parsed.ok()) return no_json(parsed.error().message);
  if (parsed->is_null()) return Json::object();
  if (!parsed->is_object()) return no_json("the body is not a JSON object");
  return parsed;
}

std::string text_in(const Json& object, std::string_view name) {
  if (!object.is_object()) return {};
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

void JsonWriter::comma() {
  if (!out_.empty() && out_.back() != '{' && out_.back() != '[') out_ += ',';
}

void JsonWriter::quoted(std::string_view value) {
  if (!codec::is_utf8(value)) {
    const std::string converted = codec::from_latin1(value);
    return quoted(converted);
  }
  out_ += '"';
  while (!value.empty()) {
    const auto plain =
        static_cast<size_t>(std::find_if(value.begin(), value.end(), needs_escape) - value.begin());
    out_ += value.substr(0, plain);
    value.remove_prefix(plain);
    if (value.empty()) break;
    append_escaped(out_, value.front());
    value.remove_prefix(1);
  }
  out_ += '"';
}

void JsonWriter::key(std::string_view name) {
  comma();
  quoted(name);
  out_ += ':';
}

JsonWriter& JsonWriter::open() {
  comma();
  out_ += '{';
  return *this;
}

JsonWriter& JsonWriter::open(std::string_view name) {
  key(name);
  out_ += '{';
  return *this;
}

JsonWriter& JsonWriter::close() {
  out_ += '}';
  return *this;
}

JsonWriter& JsonWriter::open_list(std::string_view name) {
  key(name);
  out_ += '[';
  return *this;
}

JsonWriter& JsonWriter::close_list() {
  out_ += ']';
  return *this;
}

JsonWriter& JsonWriter::text(std::string_view name, std::string_view value) {
  key(name);
  quoted(value);
  return *this;
}

JsonWriter& JsonWriter::text_if_any(std::string_view name, std::string_view value) {
  return value.empty() ? *this : text(name, value);
}

JsonWriter& JsonWriter::number(std::string_view name, uint64_t value) {
  key(name);
  out_ += std::to_string(value);
  return *this;
}

JsonWriter& JsonWriter::long_number(std::string_view name, uint64_t value) {
  key(name);
  out_ += '"';
  out_ += std::to_string(value);
  out_ += '"';
  return *this;
}

JsonWriter& JsonWriter::boolean(std::string_view name, bool value) {
  key(name);
  out_ += value ? "true" : "false";
  return *this;
}

JsonWriter& JsonWriter::item(std::string_view value) {
  comma();
  quoted(value);
  return *this;
}

JsonWriter& JsonWriter::raw_item(std::string_view json) {
  comma();
  out_ += json;
  return *this;
}

JsonWriter& JsonWriter::raw(std::string_view name, std::string_view json) {
  key(name);
  out_ += json;
  return *this;
}

}  // namespace strata::gcs
