#include "common/front/parameters.h"

#include <limits>

#include "common/base/parse.h"
#include "common/codec/text.h"

namespace strata::front {

namespace {

Error bad_query(std::string why) {
  return {Code::kInvalidArgument, std::move(why)};
}

}  // namespace

Result<Parameters> Parameters::parse(std::string_view raw_query, std::string_view list) {
  if (raw_query.size() > kQueryBytesMax) return bad_query("The query of the URL is too long.");
  Parameters parsed;
  while (!raw_query.empty()) {
    const size_t end = raw_query.find('&');
    const std::string_view piece = raw_query.substr(0, end);
    raw_query = end == std::string_view::npos ? std::string_view() : raw_query.substr(end + 1);
    if (piece.empty()) continue;
    const size_t equals = piece.find('=');
    std::optional<std::string> name = codec::uri_decode(piece.substr(0, equals), true);
    std::optional<std::string> value = std::string();
    if (equals != std::string_view::npos) value = codec::uri_decode(piece.substr(equals + 1), true);
    if (!name || !value) return bad_query("The query of the URL has a bad escape.");
    if (parsed.has(*name) && (list.empty() || *name != list)) {
      return bad_query("The parameter " + *name + " comes twice.");
    }
    if (parsed.parameters_.size() == kQueryParametersMax) {
      return bad_query("The URL has too many parameters.");
    }
    parsed.parameters_.emplace_back(std::move(*name), std::move(*value));
  }
  return parsed;
}

const std::string* Parameters::find(std::string_view name) const noexcept {
  for (const auto& [key, value] : parameters_) {
    if (key == name) return &value;
  }
  return nullptr;
}

std::string_view Parameters::get(std::string_view name) const noexcept {
  const std::string* const value = find(name);
  return value == nullptr ? std::string_view() : std::string_view(*value);
}

Result<bool> Parameters::flag(std::string_view name) const {
  const std::string* const value = find(name);
  if (value == nullptr || ascii_iequals(*value, "false")) return false;
  if (ascii_iequals(*value, "true")) return true;
  return bad_query("Invalid value for " + std::string(name) + ": it is true or false.");
}

Result<std::optional<uint64_t>> Parameters::number(std::string_view name) const {
  const std::string* const value = find(name);
  if (value == nullptr) return std::optional<uint64_t>();
  const std::optional<uint64_t> number = parse_long(*value);
  if (!number) return bad_query("Invalid value for " + std::string(name) + ": it is a number.");
  return number;
}

std::optional<uint64_t> parse_long(std::string_view text) noexcept {
  const std::optional<uint64_t> number = parse_u64(text);
  if (!number || *number > static_cast<uint64_t>(std::numeric_limits<int64_t>::max())) {
    return std::nullopt;
  }
  return number;
}

}  // namespace strata::front
