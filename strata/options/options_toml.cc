// Reads options from a TOML configuration file.
#include <fmt/format.h>

#include <toml++/toml.h>

#include "common/base/codec/toml_reader.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/text_file.h"
#include "strata/options/normalize.h"
#include "strata/options/options.h"

namespace strata::app {
namespace {

Error bad_entry(std::string_view file, const toml::source_region& where, std::string text) {
  return Error(Code::kInvalidArgument,
               fmt::format("{}, line {}: {}", file, where.begin.line, std::move(text)));
}

// One scalar as the text that the same option would have on the command line.
std::optional<std::string> scalar_text(const toml::node& node) {
  if (const auto text = node.value_exact<std::string>()) return text;
  if (const auto number = node.value_exact<int64_t>()) return std::to_string(*number);
  if (const auto on = node.value_exact<bool>()) return *on ? "true" : "false";
  return std::nullopt;
}

Result<std::vector<std::string>> values_of(std::string_view file, const OptionSpec& spec,
                                           const toml::node& node) {
  const auto wrong_type = [&](const toml::node& at) {
    return bad_entry(file, at.source(),
                     fmt::format("key '{}' must be {}", spec.key(),
                                 spec.list ? "an array of strings" : "a string or a whole number"));
  };
  std::vector<std::string> values;
  if (const toml::array* items = node.as_array()) {
    if (!spec.list) return wrong_type(node);
    if (items->size() > kListItemsMax) {
      return bad_entry(file, node.source(),
                       fmt::format("key '{}' has more than {} items", spec.key(), kListItemsMax));
    }
    for (const toml::node& item : *items) {
      std::optional<std::string> text = scalar_text(item);
      if (!text) return wrong_type(item);
      values.push_back(std::move(*text));
    }
    return values;
  }
  std::optional<std::string> text = scalar_text(node);
  if (!text) return wrong_type(node);
  if (spec.list) return split_list(*text);
  values.push_back(std::move(*text));
  return values;
}

bool is_init_entry(std::string_view key, const toml::node& node) {
  return is_one_of(key, {"users", "objects", "queues", "topics"}) ||
         (is_one_of(key, {"buckets", "volumes"}) && node.is_array_of_tables());
}

std::string unknown_key(std::string_view key) {
  std::vector<std::string> keys;
  for (const OptionSpec& option : option_table()) keys.push_back(option.key());
  const std::optional<std::string> meant = nearest_name(ascii_lower(key), keys);
  return fmt::format("unknown key '{}'; {}docs/reference/options.md lists the keys", key,
                     meant ? fmt::format("did you mean '{}'? ", *meant) : "");
}

}  // namespace

Status read_toml(std::string_view text, std::string_view name, OptionValues& into) {
  if (text.size() > kConfigBytesMax) {
    return Error(Code::kTooLarge,
                 fmt::format("{} is larger than {}; a configuration is a few lines", name,
                             format_size(kConfigBytesMax)));
  }
  if (trim_lines(text).starts_with('{')) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("{} is JSON, and --config takes TOML; give an init file to --init", name));
  }
  const auto parsed = codec::parse_toml(text);
  if (const auto* const fault = std::get_if<codec::TomlError>(&parsed)) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{}, line {}: not valid TOML: {}", name, fault->line, fault->why));
  }
  for (const auto& [key, node] : std::get<toml::table>(parsed)) {
    if (is_init_entry(key.str(), node)) {
      return bad_entry(name, node.source(),
                       fmt::format("[[{}]] belongs in an init file: give that to --init, not to "
                                   "--config",
                                   key.str()));
    }
    const std::optional<size_t> option = find_option_by_key(key.str());
    if (!option) {
      return bad_entry(name, node.source(), unknown_key(key.str()));
    }
    TRY_ASSIGN(std::vector<std::string> values, values_of(name, option_table()[*option], node));
    into.set(*option, Layer::kFile, std::move(values));
  }
  return {};
}

Status read_config_file(io::FileSystem& files, const std::string& path, OptionValues& into) {
  const Result<std::string> text = io::read_text_file(files, normalize_path(path), kConfigBytesMax);
  if (!text.ok()) return text.error().with_context("cannot read the configuration file");
  return read_toml(*text, path, into);
}

}  // namespace strata::app
