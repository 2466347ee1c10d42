// Applies filter, orderBy and page tokens, and groups aggregated lists by zone.
#include "blockdev/api/gce/gce_lists.h"

#include <algorithm>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_filter.h"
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

Result<GcePage> page_of_resources(const GceCall& call, std::vector<json> resources) {
  TRY_ASSIGN(const GceFilter filter, GceFilter::parse(call.query.get("filter")));
  const std::string_view order = call.query.get("orderBy");
  const bool newest_first = order == "creationTimestamp desc";
  if (!order.empty() && order != "name" && !newest_first) {
    return gce_invalid("orderBy", order, "Lists are sorted by name, or creationTimestamp desc.");
  }
  TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxResults"));
  if (wanted && *wanted > kGcePageMax) {
    return gce_invalid("maxResults", call.query.get("maxResults"), "It is at most 500.");
  }
  const size_t most = wanted && *wanted > 0 ? *wanted : kGcePageMax;
  const std::string_view token = call.query.get("pageToken");
  const std::optional<std::string> after = codec::from_hex(token);
  if (!after) return gce_invalid("pageToken", token, "The page token is not one of this list.");

  std::vector<Listed> found;
  for (json& one : resources) {
    if (!filter.holds(one)) continue;
    std::string key = scope_of_resource(one) + "/" + one.value("name", "");
    if (newest_first) key.insert(0, one.value("creationTimestamp", "") + " ");
    if (!after->empty() && (newest_first ? key >= *after : key <= *after)) continue;
    found.push_back({std::move(key), std::move(one)});
  }
  std::ranges::sort(found, [&](const Listed& a, const Listed& b) {
    return newest_first ? a.key > b.key : a.key < b.key;
  });
  GcePage out;
  if (found.size() > most) {
    found.resize(most);
    out.next = codec::to_hex(found.back().key);
  }
  for (Listed& one : found) out.resources.push_back(std::move(one.resource));
  return out;
}

json head_of_list(const GceCall& call, std::string_view kind, const std::string& path) {
  return {{"kind", std::string(kind)}, {"id", path}, {"selfLink", call.link(path)}};
}

}  // namespace

Result<json> gce_list(const GceCall& call, std::string_view kind, const std::string& path,
                      std::vector<json> resources) {
  TRY_ASSIGN(GcePage page, page_of_resources(call, std::move(resources)));
  json out = head_of_list(call, kind, path);
  out["items"] = std::move(page.resources);
  if (!page.next.empty()) out["nextPageToken"] = page.next;
  return out;
}

Result<json> gce_aggregated_list(const GceCall& call, std::string_view kind,
                                 const std::string& member, std::vector<json> resources) {
  TRY_ASSIGN(GcePage page, page_of_resources(call, std::move(resources)));
  json items = json::object();
  for (json& one : page.resources) {
    items[scope_of_resource(one)][member].push_back(std::move(one));
  }
  const std::string home = "zones/" + call.deps.home_zone;
  if (!items.contains(home)) {
    items[home]["warning"] = {
        {"code", "NO_RESULTS_ON_PAGE"},
        {"message", "There are no results for scope '" + home + "' on this page."},
        {"data", json::array({{{"key", "scope"}, {"value", home}}})}};
  }
  json out = head_of_list(call, kind, "projects/" + call.project + "/aggregated/" + member);
  out["items"] = std::move(items);
  if (!page.next.empty()) out["nextPageToken"] = page.next;
  return out;
}

}  // namespace strata::cloud
