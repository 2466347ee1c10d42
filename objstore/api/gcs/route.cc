// Matches a request's method, path and parameters against the operation table.
#include "objstore/api/gcs/route.h"

#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/operation_table.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

// Whether the path has the pattern's form.
bool has_form(std::string_view pattern, const std::vector<std::string>& segments) {
  for (const std::string& segment : segments) {
    if (pattern.empty()) return false;
    const std::string_view wanted = take_until(pattern, '/');
    if (wanted != "*" && wanted != segment) return false;
  }
  return pattern.empty();
}

std::array<std::string, 4> names_in(std::string_view pattern, std::vector<std::string> segments) {
  std::array<std::string, 4> names;
  size_t count = 0;
  for (std::string& segment : segments) {
    if (take_until(pattern, '/') == "*") names.at(count++) = std::move(segment);
  }
  return names;
}

bool is_selected(std::string_view selector, const gateway::Parameters& query) {
  const size_t equals = selector.find('=');
  if (equals == std::string_view::npos) return selector.empty() || query.has(selector);
  return query.get(selector.substr(0, equals)) == selector.substr(equals + 1);
}

// XML API parameters that do not select a subresource.
constexpr std::string_view kXmlModifiers[] = {
    "prefix",        "delimiter",          "marker",           "max-keys",
    "list-type",     "start-after",        "fetch-owner",      "continuation-token",
    "encoding-type", "generation",         "partNumber",       "response-content-type",
    "userProject",   "GoogleAccessId",     "Expires",          "response-content-disposition",
    "Signature",     "key-marker",         "upload-id-marker", "max-uploads",
    "max-parts",     "part-number-marker",
};
// XML API parameters that select a subresource of a bucket or object.
constexpr std::string_view kXmlSubresources[] = {
    "acl",        "billing",       "compose",          "cors",         "defaultObjectAcl",
    "encryption", "lifecycle",     "location",         "logging",      "object",
    "policy",     "retention",     "restore",          "storageClass", "tagging",
    "uploads",    "uploadId",      "upload_id",        "versioning",   "versions",
    "website",    "websiteConfig", "encryptionConfig", "object-lock",  "customPlacementConfig",
};

// A request for a subresource must never be applied to the whole object or bucket.
Status check_subresources(const OperationInfo& row, const gateway::Parameters& query) {
  for (const auto& [name, value] : query.all()) {
    const bool signature = name.starts_with("X-Goog-") || name.starts_with("X-Amz-");
    if (name == row.selector || signature || is_one_of(name, kXmlModifiers)) continue;
    // Web pages append a number or hash to an object's URL as a cache buster.
    const bool reads_object = row.method == "GET" && row.pattern == "*/*";
    if ((value.empty() && !reads_object) || is_one_of(name, kXmlSubresources)) {
      return not_implemented("The subresource " + name);
    }
  }
  return {};
}

}  // namespace

Result<Route> route(std::string_view method, Target target, const gateway::Parameters& query) {
  bool path_known = false;
  for (const OperationInfo& row : operations()) {
    if (row.surface != target.surface || !has_form(row.pattern, target.segments)) continue;
    path_known = true;
    // HEAD also matches GET rows.
    if (row.method != method && !(row.method == "GET" && method == "HEAD")) continue;
    if (!is_selected(row.selector, query)) continue;
    if (row.surface == Surface::kXml) TRY(check_subresources(row, query));
    return Route{&row, names_in(row.pattern, std::move(target.segments))};
  }
  if (path_known) {
    return Error(Code::kInvalidArgument, code::kMethodNotAllowed, "Method Not Allowed");
  }
  return Error(Code::kNotFound, code::kNotFound, "Not Found");
}

}  // namespace strata::gcs
