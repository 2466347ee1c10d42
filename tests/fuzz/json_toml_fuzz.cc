// fuzz-deps: common_base_codec common_base tomlplusplus::tomlplusplus
// The checks that go before the parsers of JSON and TOML read a text as the parsers do: no tree
// passes a limit, and no JSON within the limits is refused.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/base/check.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/toml_reader.h"

namespace {

size_t toml_levels(const toml::node& node) {
  size_t below = 0;
  if (const toml::table* const table = node.as_table()) {
    for (const auto& member : *table) below = std::max(below, 1 + toml_levels(member.second));
  } else if (const toml::array* const items = node.as_array()) {
    for (const toml::node& item : *items) below = std::max(below, 1 + toml_levels(item));
  }
  return below;
}

size_t json_levels(const nlohmann::json& value) {
  if (!value.is_structured()) return 0;
  size_t below = 0;
  for (const nlohmann::json& inner : value) below = std::max(below, json_levels(inner));
  return below + 1;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace codec = strata::codec;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const codec::JsonLimits limits{.bytes_max = size, .depth_max = 4, .values_max = 12};
  const nlohmann::json tree = codec::json_or_null(text, limits);
  CHECK(json_levels(tree) <= limits.depth_max && codec::count_values(tree) <= limits.values_max);
  CHECK(codec::parse_json(tree.dump(), {SIZE_MAX, limits.depth_max, limits.values_max}).ok());

  // Whatever stands before it, a key that is too deep is found. Each part of a header may be an
  // array of tables, and so two levels.
  std::string deep = "\n";
  for (size_t i = 0; i < 3 * codec::kTomlDepthMax; ++i) deep += "z.";
  for (const std::string& one : {text, text + deep + "z = 1"}) {
    const auto parsed = codec::parse_toml(one);
    const auto* const table = std::get_if<toml::table>(&parsed);
    CHECK(table == nullptr || toml_levels(*table) <= 2 * codec::kTomlDepthMax);
  }
  return 0;
}
