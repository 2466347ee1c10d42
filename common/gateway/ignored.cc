// Compares a request's head and body with its operation's parameters.
#include "common/gateway/ignored.h"

#include <nlohmann/json.hpp>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::gateway {
namespace {

const OperationParameters* parameters_of(const http::Summary& summary) {
  if (summary.row == nullptr) return nullptr;
  const ParameterTable* const table = ParameterTable::of(api_of(summary));
  return table != nullptr ? table->find(summary.row->name) : nullptr;
}

// A known feature that the request turns off is not missed.
bool is_reported(ParameterUse use, std::string_view value) {
  if (use.kind != ParameterUse::kIgnored) return use.kind == ParameterUse::kUnknown;
  return !ascii_iequals(value, "false") && !is_one_of(value, {"Disabled", "Suspended"});
}

// Descends only where the table does, so the table and the parser's limits bound the recursion.
class MemberWalk {
 public:
  MemberWalk(http::Summary& summary, const OperationParameters& parameters)
      : summary_(summary), parameters_(parameters) {}

  void json(const nlohmann::json& value) {
    const size_t parent = path_.size();
    if (!value.is_structured()) return;
    for (auto member = value.begin(); member != value.end(); ++member) {
      if (member->empty()) continue;
      if (member->is_string() && member->get_ref<const std::string&>().empty()) continue;
      if (value.is_array() || enter(member.key(), *member == false ? "false" : "")) json(*member);
      path_.resize(parent);
    }
  }

  void xml(const codec::XmlElement& element) {
    const size_t parent = path_.size();
    for (const codec::XmlElement& child : element.children) {
      if (enter(child.name, child.text)) xml(child);
      path_.resize(parent);
    }
  }

  void field(std::string_view name, std::string_view value) {
    path_.clear();
    while (!name.empty()) {
      const std::string_view part = take_until(name, '.');
      if (std::ranges::all_of(part, is_digit) || part == "member" || part == "entry") continue;
      if (!enter(part, name.empty() ? value : "")) return;
    }
  }

 private:
  // Appends a member to the path. True if the table lists the members inside it.
  bool enter(std::string_view name, std::string_view value) {
    if (!path_.empty()) path_ += '.';
    path_ += name.substr(0, kIgnoredNameBytesMax);
    const ParameterUse use = parameters_.find(ParameterLocation::kBody, path_);
    if (is_reported(use, value)) {
      note_ignored(summary_, ParameterLocation::kBody, path_);
    }
    return use.kind == ParameterUse::kParent;
  }

  http::Summary& summary_;
  const OperationParameters& parameters_;
  std::string path_;
};

}  // namespace

void note_ignored(http::Summary& summary, ParameterLocation location, std::string_view name) {
  std::string full_name(kLocationPrefixes.at(static_cast<size_t>(location)));
  for (const char c : name.substr(0, kIgnoredNameBytesMax)) {
    full_name += c > ' ' && c <= '~' ? c : '?';
  }
  if (summary.ignored.size() + full_name.size() >= kIgnoredBytesMax) return;
  if (has_word(summary.ignored, full_name)) return;
  if (!summary.ignored.empty()) summary.ignored += ' ';
  summary.ignored += full_name;
}

void note_ignored_head(http::Summary& summary, const http::RequestHead& head) {
  using enum ParameterLocation;
  const OperationParameters* const parameters = parameters_of(summary);
  if (parameters == nullptr) return;
  const ParameterTable& table = *ParameterTable::of(api_of(summary));
  for (const auto& [name, value] : head.headers.all()) {
    const bool of_cloud = table.is_cloud_header(name);
    if (!of_cloud && !parameters->ignores_a_header()) continue;
    const ParameterUse use = parameters->find(kHeader, name);
    if ((of_cloud || use.kind == ParameterUse::kIgnored) && is_reported(use, value)) {
      note_ignored(summary, kHeader, name);
    }
  }
  if (table.query_is_form()) return;
  for (std::string_view rest = head.query; !rest.empty();) {
    const std::optional<QueryPair> pair = take_pair(rest);
    if (!pair) return;
    if (std::ranges::all_of(pair->name, is_digit))
      continue;  // empty, or only there to miss a cache
    ParameterUse use = parameters->find(kQuery, pair->name);
    if (use.kind == ParameterUse::kUnknown && table.query_has_headers()) {
      const std::string header = ascii_lower(pair->name);
      if (header.starts_with("x-") || header.starts_with("if-")) {
        use = parameters->find(kHeader, header);
      }
    }
    if (is_reported(use, pair->value)) note_ignored(summary, kQuery, pair->name);
  }
}

void note_ignored_json(http::Summary& summary, const nlohmann::json& body) {
  if (const auto* parameters = parameters_of(summary)) MemberWalk(summary, *parameters).json(body);
}

void note_ignored_xml(http::Summary& summary, const codec::XmlElement& root) {
  if (const auto* parameters = parameters_of(summary)) MemberWalk(summary, *parameters).xml(root);
}

void note_ignored_form(http::Summary& summary, const Form& form) {
  const OperationParameters* const parameters = parameters_of(summary);
  if (parameters == nullptr) return;
  MemberWalk walk(summary, *parameters);
  for (const auto& [name, value] : form) walk.field(name, value);
}

void note_ignored_field(http::Summary& summary, std::string_view field) {
  if (const auto* parameters = parameters_of(summary)) {
    MemberWalk(summary, *parameters).field(field, {});
  }
}

}  // namespace strata::gateway
