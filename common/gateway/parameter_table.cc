// Parses the tables of parameters, and looks names up in them.
#include "common/gateway/parameter_table.h"

#include <mutex>
#include <optional>

#include "common/base/codec/toml_reader.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::gateway {
namespace {

// Removes the location from the front of a full name.
ParameterLocation take_location(std::string_view& name) {
  size_t location = 0;
  while (!name.starts_with(kLocationPrefixes.at(location))) ++location;
  name.remove_prefix(kLocationPrefixes.at(location).size());
  return static_cast<ParameterLocation>(location);
}

std::vector<std::string> strings_of(const toml::node* list) {
  std::vector<std::string> strings;
  if (list == nullptr) return strings;
  CHECK(list->is_array());
  for (const toml::node& item : *list->as_array()) strings.push_back(item.ref<std::string>());
  return strings;
}

const toml::table& table_at(const toml::table& parent, std::string_view key) {
  static const toml::table kNothing;
  const toml::table* const table = parent[key].as_table();
  return table != nullptr ? *table : kNothing;
}

}  // namespace

void OperationParameters::add(std::string_view full_name, ParameterUse use) {
  std::string_view name = full_name;
  const ParameterLocation location = take_location(name);
  Names& names = names_.at(static_cast<size_t>(location));
  if (location == ParameterLocation::kHeader && use.kind == ParameterUse::kIgnored) {
    ignores_a_header_ = true;
  }
  if (name.ends_with('*')) {
    names.families.emplace_back(name.substr(0, name.size() - 1), use);
  } else {
    names.whole.insert_or_assign(std::string(name), use);
  }
  if (location != ParameterLocation::kBody) return;
  for (size_t dot = name.find('.'); dot != std::string_view::npos; dot = name.find('.', dot + 1)) {
    names.whole.emplace(name.substr(0, dot), ParameterUse{ParameterUse::kParent});
  }
}

ParameterUse OperationParameters::find(ParameterLocation location, std::string_view name) const {
  for (const OperationParameters* list = this; list != nullptr; list = list->common_) {
    const Names& names = list->names_.at(static_cast<size_t>(location));
    if (const auto found = names.whole.find(name); found != names.whole.end()) return found->second;
    for (const auto& [front, use] : names.families) {
      if (name.starts_with(front)) return use;
    }
  }
  if (location != ParameterLocation::kQuery || !query_has_any_case_) return {};
  for (const OperationParameters* list = this; list != nullptr; list = list->common_) {
    for (const auto& [listed, use] : list->names_.at(static_cast<size_t>(location)).whole) {
      if (ascii_iequals(listed, name)) return use;
    }
  }
  return {};
}

ParameterUse OperationParameters::find(std::string_view full_name) const {
  const ParameterLocation location = take_location(full_name);
  return find(location, full_name);
}

const ParameterTable* ParameterTable::of(const Api& api) {
  struct Slot {
    std::once_flag parsed;
    std::optional<ParameterTable> table;
  };
  static std::array<Slot, kCloudApis.size()> slots;
  const auto index = static_cast<size_t>(std::ranges::find(kCloudApis, &api) - kCloudApis.begin());
  if (index == slots.size()) return nullptr;
  Slot& slot = slots.at(index);
  std::call_once(slot.parsed, [&] {
    const std::string_view text = parameter_table_text(api.name);
    if (!text.empty()) slot.table.emplace(text);
  });
  return slot.table ? &*slot.table : nullptr;
}

ParameterTable::ParameterTable(std::string_view text) {
  const auto parsed = codec::parse_toml(text);
  const auto* const root = std::get_if<toml::table>(&parsed);
  CHECK(root != nullptr && (*root)["parameters"].is_array_of_tables());
  header_prefixes_ = strings_of(root->get("header_prefixes"));
  common_.query_has_any_case_ = (*root)["query_has_any_case"].value_or(false);
  query_is_form_ = (*root)["query_is_form"].value_or(false);
  query_has_headers_ = (*root)["query_has_headers"].value_or(false);
  for (const auto& [operation, why] : table_at(*root, "exempt")) exempt_.emplace_back(operation);
  for (const auto& [name, sentence] : table_at(*root, "reasons")) {
    reasons_.emplace(name, sentence.ref<std::string>());
  }
  for (const toml::node& node : *(*root)["parameters"].as_array()) {
    const toml::table& group = *node.as_table();
    const std::vector<std::string> operations = strings_of(group.get("operations"));
    const auto add = [&](const toml::node* list, ParameterUse use) {
      const std::vector<std::string> names = strings_of(list);
      for (const std::string& operation : operations) {
        OperationParameters& parameters = operation == "*" ? common_ : operations_[operation];
        for (const std::string& name : names) parameters.add(name, use);
      }
    };
    const ParameterUse handled{ParameterUse::kHandled};
    for (const std::string_view key : {"protocol", "served", "refused"}) {
      add(group.get(key), handled);
    }
    for (const auto& [reason, list] : table_at(group, "harmless")) add(&list, handled);
    for (const auto& [reason, list] : table_at(group, "ignored")) {
      add(&list, {ParameterUse::kIgnored, reasons_.at(std::string(reason))});
    }
  }
  for (auto& [operation, parameters] : operations_) {
    parameters.common_ = &common_;
    parameters.query_has_any_case_ = common_.query_has_any_case_;
    parameters.ignores_a_header_ |= common_.ignores_a_header_;
  }
}

const OperationParameters* ParameterTable::find(std::string_view operation) const {
  if (const auto own = operations_.find(operation); own != operations_.end()) return &own->second;
  return is_one_of(operation, exempt_) ? nullptr : &common_;
}

bool ParameterTable::is_cloud_header(std::string_view name) const noexcept {
  return std::ranges::any_of(header_prefixes_,
                             [name](const std::string& front) { return name.starts_with(front); });
}

}  // namespace strata::gateway
