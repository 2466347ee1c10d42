// Adds ignored parameters to the request's summary.
#include "objstore/api/azure/call/ignored.h"

#include "common/gateway/ignored.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

void note_ignored_headers(const Call& call, std::initializer_list<std::string_view> prefixes) {
  if (call.summary == nullptr) return;
  for (const auto& [name, value] : call.headers().all()) {
    for (const std::string_view prefix : prefixes) {
      if (value.empty() || !name.starts_with(prefix)) continue;
      gateway::note_ignored(*call.summary, gateway::ParameterLocation::kHeader, name);
    }
  }
}

void note_ignored_query(const Call& call, std::string_view name) {
  if (call.summary == nullptr) return;
  gateway::note_ignored(*call.summary, gateway::ParameterLocation::kQuery, name);
}

Status refuse_headers(const Call& call, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (call.headers().get(name).empty()) continue;
    return not_supported(std::string("This action with the header ").append(name));
  }
  return {};
}

Result<codec::XmlElement> parse_body(const Call& call, std::string_view text,
                                     std::string_view root_name) {
  Result<codec::XmlElement> root = codec::parse_xml(text);
  if (!root.ok() || root->name != root_name) return refuse(code::kInvalidXml);
  if (call.summary != nullptr) gateway::note_ignored_xml(*call.summary, *root);
  return root;
}

}  // namespace strata::azure
