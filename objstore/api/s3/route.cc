// Matches a request's method, level, query and headers against the operation table.
#include "objstore/api/s3/route.h"

#include <algorithm>
#include <vector>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/query_parameters.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/selectors.h"

namespace strata::s3 {

namespace {

constexpr std::string_view kAmzHeaders = "x-amz-";

bool matches(const OperationInfo& row, const ParsedRequest& request) {
  if (row.level != request.level() || row.method != request.head().method) return false;
  if (!row.selector.empty()) {
    const std::string* value = request.query().find(row.selector);
    if (value == nullptr) return false;
    if (!row.selector_value.empty() && *value != row.selector_value) return false;
  }
  if (!row.also.empty() && !request.query().has(row.also)) return false;
  return row.header.empty() || request.headers().find(row.header) != nullptr;
}

std::vector<const OperationInfo*> rows_to_try(bool with_selectors) {
  std::vector<const OperationInfo*> rows;
  for (const OperationInfo& row : operations()) {
    if (with_selectors || row.selector.empty()) rows.push_back(&row);
  }
  return rows;
}

bool level_has_selector(Level level, std::string_view name) {
  for (const OperationInfo& row : operations()) {
    if (row.level == level && row.selector == name) return true;
  }
  return false;
}

bool is_read(std::string_view method) {
  return method == "GET" || method == "HEAD";
}

// Some SDKs name the operation that they intend. A HEAD may carry the name of the matching GET.
Status check_operation_id(const OperationInfo& row, std::string_view id) {
  const bool heads_object = row.method == "HEAD" && row.level == Level::kObject;
  if (id == row.name || (heads_object && id == "GetObject")) return {};
  for (const OperationInfo& other : operations()) {
    if (other.name == id && other.handler == nullptr) return not_implemented(id);
  }
  return invalid_argument("The query parameter x-id names " +
                          std::string(id.substr(0, kOperationNameBytesMax)) +
                          ", but the request is one of " + std::string(row.name) + ".");
}

// Subresource names consist of letters and dashes. Other bare names in a read are cache busters.
bool may_be_subresource(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char c) { return is_letter(c) || c == '-'; });
}

// The error for a selector that the matched row does not handle.
Status refuse_selector(const OperationInfo& row, const std::string& name) {
  if (!row.selector.empty()) {
    return invalid_argument("Conflicting query string parameters: " + std::string(row.selector) +
                            ", " + name)
        .with(error_value::kArgument, "ResourceType")
        .with(error_value::kValue, row.selector);
  }
  if (name == "list-type") {
    return invalid_argument("list-type must be 2.");
  }
  if (level_has_selector(row.level, name)) {
    return Error(Code::kInvalidArgument, code::kMethodNotAllowed,
                 "The specified method is not allowed against this resource.");
  }
  return not_implemented("the subresource " + name);
}

// Checks that the row covers the whole query. A request meant for a subresource must never act on
// the object or bucket itself.
Status check_parameters(const OperationInfo& row, const ParsedRequest& request, Checks checks) {
  const bool tolerant = checks != Checks::kStrict && is_read(row.method);
  for (const auto& [name, value] : request.query().all()) {
    if (ascii_iequals(std::string_view(name).substr(0, kAmzHeaders.size()), kAmzHeaders)) continue;
    if (name == row.selector || name == row.also || is_modifier(name)) continue;
    if (name == "x-id") {
      TRY(check_operation_id(row, value));
      continue;
    }
    if (names_something_else(name, row)) {
      if (tolerant && name != "annotationName" && (name != "partNumber" || !row.selector.empty()))
        continue;
      return invalid_argument(std::string(row.name) + " does not take the query parameter " + name +
                              ".");
    }
    if (name == "suffix" && row.also == "events") continue;
    // For GetPart, uploadId names the part's upload and is not a second subresource.
    if (name == "uploadId" && row.selector == "part") continue;
    if (is_selector(name)) return refuse_selector(row, name);
    // `mc replicate status` would get a listing.
    if (name == "replication-metrics") return not_implemented("the subresource " + name);
    if (!value.empty() || name == "versionId" || name == "partNumber") continue;
    if (tolerant && (row.level == Level::kObject || !row.selector.empty())) continue;
    if (!is_read(row.method) || may_be_subresource(name)) {
      return not_implemented("the subresource " + name);
    }
  }
  return {};
}

OperationInfo row_of_listening_to_all() {
  OperationInfo row =
      *std::ranges::find(operations(), std::string_view("events"), &OperationInfo::also);
  row.level = Level::kService;
  row.action = "s3:ListenNotification";
  return row;
}

}  // namespace

Result<const OperationInfo*> route(const ParsedRequest& request, Checks checks) {
  if (checks == Checks::kLenient && request.level() == Level::kService &&
      request.head().method == "GET" && request.query().has("events")) {
    static const OperationInfo kListenToAll = row_of_listening_to_all();
    return &kListenToAll;
  }
  if (request.level() != Level::kObject && request.query().has("events") &&
      (request.level() != Level::kBucket || request.head().method != "GET")) {
    return not_implemented("listening for events other than by GET on one bucket");
  }
  // Most requests name no subresource: for them only the rows without one are looked at.
  const bool selects = std::ranges::any_of(
      request.query().all(), [](const auto& parameter) { return is_selector(parameter.first); });
  static const std::vector<const OperationInfo*> kAll = rows_to_try(true);
  static const std::vector<const OperationInfo*> kPlain = rows_to_try(false);
  for (const OperationInfo* const row : selects ? kAll : kPlain) {
    if (!matches(*row, request)) continue;
    TRY(check_parameters(*row, request, checks));
    return row;
  }
  return Error(Code::kInvalidArgument, code::kMethodNotAllowed,
               "The specified method is not allowed against this resource.");
}

}  // namespace strata::s3
