// Scans JSON text against the limits, then parses it with nlohmann::json.
#include "common/base/codec/json_reader.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace strata::codec {
namespace {

// Where the string that begins at `quote` ends.
size_t closing_quote(std::string_view text, size_t quote) noexcept {
  size_t at = quote + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return at;
}

// Counts the values and checks the limits. This scan agrees with the parser up to the first syntax
// error, where the parser stops.
Result<size_t> measure_json(std::string_view text, const JsonLimits& limits) {
  if (text.size() > limits.bytes_max) {
    return Error(Code::kTooLarge, fmt::format("JSON of more than {} bytes", limits.bytes_max));
  }
  size_t depth = 0;
  size_t values = 1;
  bool opened = false;  // by the last character that was not white space
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t') continue;
    const bool closes = c == ']' || c == '}';
    if ((c == ',' || (opened && !closes)) && ++values > limits.values_max) {
      return Error(Code::kInvalidArgument,
                   fmt::format("JSON of more than {} values", limits.values_max));
    }
    opened = c == '[' || c == '{';
    if (opened && ++depth > limits.depth_max) {
      return Error(Code::kInvalidArgument,
                   fmt::format("JSON nested more than {} levels", limits.depth_max));
    }
    if (closes && depth > 0) --depth;
    if (c == '"') at = closing_quote(text, at);
  }
  return values;
}

template <class Tree>
size_t values_in(const Tree& tree) {
  size_t values = 1;
  if (!tree.is_structured()) return values;
  for (const Tree& inner : tree) values += values_in(inner);
  return values;
}

Error not_json() {
  return {Code::kInvalidArgument, "the text is not valid JSON"};
}

}  // namespace

// Without a callback: with one, the parser's time grows with the square of an array's length.
Result<nlohmann::json> parse_json(std::string_view text, const JsonLimits& limits) {
  TRY(measure_json(text, limits));
  nlohmann::json tree = nlohmann::json::parse(text, nullptr, false);
  if (tree.is_discarded()) return not_json();
  return tree;
}

nlohmann::json json_or_null(std::string_view text, const JsonLimits& limits) {
  Result<nlohmann::json> tree = parse_json(text, limits);
  if (!tree.ok()) return nullptr;
  return std::move(*tree);
}

Result<nlohmann::ordered_json> parse_ordered_json(std::string_view text, const JsonLimits& limits) {
  TRY_ASSIGN(const size_t written, measure_json(text, limits));
  nlohmann::ordered_json tree = nlohmann::ordered_json::parse(text, nullptr, false);
  if (tree.is_discarded()) return not_json();
  // The parser keeps one member of each name.
  if (values_in(tree) != written) return Error(Code::kInvalidArgument, "a name comes twice");
  return tree;
}

std::optional<size_t> find_json_error(std::string_view text, const JsonLimits& limits) {
  if (!measure_json(text, limits).ok()) return std::nullopt;
  // Only the parser's exception says where.
  try {
    [[maybe_unused]] const nlohmann::json tree = nlohmann::json::parse(text);
  } catch (const nlohmann::json::parse_error& fault) {
    return fault.byte == 0 ? 0 : fault.byte - 1;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  return std::nullopt;
}

size_t count_values(const nlohmann::json& tree) {
  return values_in(tree);
}

}  // namespace strata::codec
