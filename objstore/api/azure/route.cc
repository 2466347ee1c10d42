// Matches a request's method, parameters and headers against the operation table.
#include "objstore/api/azure/route.h"

#include <utility>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/operation_table.h"
#include "objstore/api/azure/request/client_api.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

Level level_of(const Target& target) noexcept {
  if (target.container.empty()) return Level::kService;
  return target.blob.empty() ? Level::kContainer : Level::kBlob;
}

// The selector "a+b" requires both headers.
bool is_selected(std::string_view selector, const http::Headers& headers,
                 const gateway::Parameters& query) {
  if (selector.starts_with('?')) {
    const size_t equals = std::min(selector.find('='), selector.size());
    const std::string* const value = query.find(selector.substr(1, equals - 1));
    return value != nullptr &&
           (equals == selector.size() || ascii_iequals(*value, selector.substr(equals + 1)));
  }
  while (!selector.empty()) {
    if (headers.find(take_until(selector, '+')) == nullptr) return false;
  }
  return true;
}

// Java's HttpURLConnection cannot send PATCH, so Hadoop sends PUT and names the method in a header.
std::string_view meant_method(const http::RequestHead& head) {
  const bool patches =
      head.method == "PUT" && head.headers.get("x-http-method-override") == "PATCH";
  return patches ? std::string_view("PATCH") : head.method;
}

// The selector that a Data Lake call may leave out, and that would tell it from a Blob call.
std::string_view implied_selector(const http::RequestHead& head, const gateway::Parameters& query,
                                  const Target& target) {
  const bool deletes = head.method == "DELETE";
  if (!deletes && head.method != "HEAD") return {};
  if (query.has("snapshot") || query.has("versionid") || query.has("deletetype") ||
      head.headers.find("x-ms-delete-snapshots") != nullptr) {
    return {};
  }
  // Node's Data Lake library sends the Blob library's User-Agent.
  if (deletes && query.has("paginated")) return "?recursive";
  const ClientApi client = api_of_client(head, target);
  if (!deletes) return client == ClientApi::kDataLake ? "?action" : "";
  return client == ClientApi::kDataLake || client == ClientApi::kDataLakeSdk ? "?recursive" : "";
}

}  // namespace

Result<const OperationInfo*> route(const http::RequestHead& head, const gateway::Parameters& query,
                                   Target& target) {
  const std::string restype = ascii_lower(query.get("restype"));
  const std::string_view comp = query.get("comp");
  const std::string_view implied = implied_selector(head, query, target);
  const bool data_lake =
      target.data_lake || !implied.empty() || query.has("resource") || query.has("action");
  if (level_of(target) == Level::kContainer && restype.empty() && !data_lake) {
    target.blob = std::exchange(target.container, std::string(kRootContainer));
  }
  const Level level = level_of(target);
  const std::string_view method = data_lake ? meant_method(head) : head.method;
  bool known = false;
  for (const OperationInfo& row : operations()) {
    if (row.restype != restype || !ascii_iequals(row.comp, comp)) continue;
    if (row.level != level && !row.is(Trait::kAnyLevel)) continue;
    known = true;
    if (row.method != method) continue;
    if (row.selector != implied && !is_selected(row.selector, head.headers, query)) continue;
    if (level != Level::kBlob || !row.of_data_lake) return &row;
    // Signature and authorization must cover the same path that is acted on.
    target.blob = clean_path(target.blob);
    if (!target.blob.empty()) return &row;
    const bool root_has_it = row.reads() || row.selector.starts_with("?action=setAccessControl");
    if (root_has_it) return route(head, query, target);
    return refuse(row.method == "PUT" ? code::kPathExists : code::kInvalidUri);
  }
  // Probes of Azurite wait for this 400.
  if (target.container.empty() && head.query.empty()) return bad_parameter("comp");
  if (known) return refuse(code::kUnsupportedMethod);
  return bad_parameter(comp.empty() ? "restype" : "comp");
}

}  // namespace strata::azure
