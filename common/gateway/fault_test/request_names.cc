// Reads conditions, prefixes and the marks of retries from the requests of each cloud.
#include "common/gateway/fault_test/request_names.h"

#include <fmt/format.h>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/parameters.h"

namespace strata::fault_test {
namespace {

// These may change from try to try. Azure's `timeout` is the time that the client has left.
constexpr std::string_view kParametersOfOneTry =
    "X-Amz-Credential X-Amz-Date X-Amz-Security-Token X-Amz-Signature X-Goog-Date "
    "X-Goog-Signature Expires Signature se sig st timeout";

std::optional<std::string> query_value(std::string_view query, std::string_view name) {
  while (!query.empty()) {
    std::optional<gateway::QueryPair> pair = gateway::take_pair(query);
    if (!pair) break;
    if (pair->name == name) return std::move(pair->value);
  }
  return std::nullopt;
}

}  // namespace

std::string_view condition_of(const http::RequestHead& head) {
  for (const std::string_view name :
       {"if-match", "if-none-match", "if-unmodified-since", "x-goog-if-generation-match",
        "x-goog-if-metageneration-match", "x-ms-blob-condition-appendpos", "x-ms-lease-id"}) {
    if (head.headers.find(name) != nullptr) return name;
  }
  for (const std::string_view name : {"ifGenerationMatch", "ifMetagenerationMatch"}) {
    if (query_value(head.query, name)) return name;
  }
  return {};
}

std::string resource_of(const gateway::Request& request, gateway::OperationKind kind) {
  const std::string& resource = request.summary.resource;
  if (kind != gateway::OperationKind::kList) return resource;
  for (const std::string_view name : {"prefix", "directory"}) {
    const std::string prefix = query_value(request.head.query, name).value_or("");
    if (!prefix.empty()) return fmt::format("{}/{:.1024}", resource, prefix);
  }
  return resource;
}

std::string identity_of(const gateway::Request& request) {
  const http::RequestHead& head = request.head;
  std::string identity =
      fmt::format("{} {} {} {} {} ", request.summary.operation, request.summary.resource,
                  head.headers.get("range"), head.headers.get("x-ms-range"), head.path);
  for (const std::string_view pair : split(head.query, '&')) {
    if (pair.empty() || has_word(kParametersOfOneTry, pair.substr(0, pair.find('=')))) continue;
    identity.append(pair).append("&");
  }
  return identity;
}

uint64_t attempt_of(const http::RequestHead& head) {
  for (std::string_view field : split(head.headers.get("amz-sdk-request"), ';')) {
    if (trim(take_until(field, '=')) == "attempt") return parse_u64(field).value_or(0);
  }
  return 0;
}

}  // namespace strata::fault_test
