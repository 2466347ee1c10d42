// Applies filter, orderBy and page tokens, and groups aggregated lists by zone.
#include "blockdev/api/gce/gce_lists.h"

#include <algorithm>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_filter.h"
#include "blockdev/api/gce/gce_methods.h"
#include "common/base/codec/text.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr uint64_t kGcePageMax = 500;

struct Listed {
  std::string key;  // for sorting and page tokens
  json resource;
};

struct GcePage {
  std::vector<json> resources;
  std::string next;  // empty at the end
};

std::string scope_of_resource(const json& resource) {
  const std::string zone = resource.value("zone", "");
  return zone.empty() ? "global" : "zones/" + zone.substr(zone.rfind('/') + 1);
}

// A resource's place in its list: the scope, then what orders a scope. The id comes last, because
// resources of other APIs may share a name. The separator sorts before any character of a name.
std::string list_key(const json& resource, bool newest_first) {
  std::string key = scope_of_resource(resource) + '\0';
  if (newest_first) key += resource.value("creationTimestamp", resource.value("insertTime", ""));
  return key + resource.value("name", "") + '\0' + resource.value("id", "");
}

// Scopes always ascend, as they do within a page.
bool is_listed_before(std::string_view a, std::string_view b, bool newest_first) {
  const bool same_scope = a.substr(0, a.find('\0')) == b.substr(0, b.find('\0'));
  return newest_first && same_scope ? a > b : a < b;
}

Result<GcePage> page_of_resources(const GceCall& call, std::vector<json> resources) {
  TRY_ASSIGN(const GceFilter filter, GceFilter::parse(call.query.get("filter")));
  const std::string_view order = call.query.get("orderBy");
  const bool newest_first = order == "creationTimestamp desc";
  if (!order.empty() && order != "name" && order != "name asc" && !newest_first) {
    return gce_invalid("orderBy", order, "Lists are sorted by name, or creationTimestamp desc.");
  }
  TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxResults"));
  if (wanted && *wanted > kGcePageMax) {
    return gce_invalid("maxResults", call.query.get("maxResults"), "It is at most 500.");
  }
  const size_t most = wanted && *wanted > 0 ? *wanted : kGcePageMax;
  const std::string_view token = call.query.get("pageToken");
  const std::optional<std::string> after = codec::from_hex(token);
  if (!after || (!after->empty() && after->find('\0') == std::string::npos)) {
    return gce_invalid("pageToken", token, "The page token is not one of this list.");
  }

  std::vector<Listed> found;
  for (json& one : resources) {
    if (!filter.holds(one)) continue;
    std::string key = list_key(one, newest_first);
    if (!is_listed_before(*after, key, newest_first)) continue;
    found.push_back({std::move(key), std::move(one)});
  }
  std::ranges::sort(found, [&](const Listed& a, const Listed& b) {
    return is_listed_before(a.key, b.key, newest_first);
  });
  GcePage out;
  if (found.size() > most) {
    found.resize(most);
    out.next = codec::to_hex(found.back().key);
  }
  for (Listed& one : found) out.resources.push_back(std::move(one.resource));
  return out;
}

json grouped_by_scope(const GceCall& call, const std::string& member, std::vector<json> resources) {
  json items = json::object();
  for (json& one : resources) items[scope_of_resource(one)][member].push_back(std::move(one));
  const std::string home = "zones/" + call.deps.home_zone;
  if (!items.contains(home)) {
    items[home]["warning"] = {
        {"code", "NO_RESULTS_ON_PAGE"},
        {"message", "There are no results for scope '" + home + "' on this page."},
        {"data", json::array({{{"key", "scope"}, {"value", home}}})}};
  }
  return items;
}

}  // namespace

Result<json> gce_list(const GceCall& call, const std::string& kind, std::vector<json> resources) {
  TRY_ASSIGN(GcePage page, page_of_resources(call, std::move(resources)));
  std::string path = "projects/" + call.project + "/" + std::string(call.method.path);
  if (!call.path_zone().empty()) path.replace(path.find('*'), 1, call.path_zone());
  const bool grouped = call.method.is_aggregated();
  json out = {{"kind", "compute#" + kind + (grouped ? "AggregatedList" : "List")},
              {"id", path},
              {"selfLink", call.link(path)}};
  out["items"] = grouped ? grouped_by_scope(call, kind + "s", std::move(page.resources))
                         : json(std::move(page.resources));
  if (!page.next.empty()) out["nextPageToken"] = page.next;
  return out;
}

}  // namespace strata::cloud
