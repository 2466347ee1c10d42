// Recognizes Data Lake clients by their host and headers.
#include "objstore/api/azure/request/client_api.h"

#include <string>

#include "common/base/parse.h"

namespace strata::azure {

namespace {

constexpr std::string_view kAcceptOfHadoop = "application/json, application/octet-stream";

// OpenDAL does not name itself.
bool is_like_opendal(const http::Headers& headers) {
  return headers.get("x-ms-version") == "2022-11-02" && headers.get("accept") == "*/*" &&
         headers.find("user-agent") == nullptr;
}

}  // namespace

std::string_view sdk_of_client(const http::Headers& headers) {
  constexpr std::string_view kStart = "azsdk-";
  std::string_view agent = headers.get("user-agent");
  const size_t found = agent.find(kStart);
  if (found == std::string_view::npos) return {};
  agent.remove_prefix(found + kStart.size());
  return agent.substr(0, agent.find_first_of("/ "));
}

ClientApi api_of_client(const http::RequestHead& head, const Target& target) {
  const std::string_view accept = head.headers.get("accept");
  const bool deletes = head.method == "DELETE";
  const bool wants_xml = accept.starts_with("application/xml");
  if (const std::string sdk = ascii_lower(sdk_of_client(head.headers)); !sdk.empty()) {
    const bool of_lake = sdk.ends_with("datalake") || sdk.ends_with("-dfs");
    return of_lake && !(deletes && wants_xml) ? ClientApi::kDataLakeSdk : ClientApi::kBlob;
  }
  if ((target.data_lake && !wants_xml) || accept == kAcceptOfHadoop) return ClientApi::kDataLake;
  if (!is_like_opendal(head.headers)) return ClientApi::kBlob;
  if (!deletes) return ClientApi::kEither;
  // Its azblob states a length and needs 202. Its azdls states none and needs 200.
  return head.headers.find("content-length") != nullptr ? ClientApi::kBlob : ClientApi::kDataLake;
}

}  // namespace strata::azure
