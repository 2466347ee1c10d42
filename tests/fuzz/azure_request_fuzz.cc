// fuzz-deps: objstore_api_azure objstore_api_azure_container objstore_api_azure_lake
// fuzz-deps: objstore_api_azure_call
// fuzz-deps: objstore_api_shared common_net_http common_base
// What a request to Azure's wire says in its line, its
// headers and its documents: refused or understood, within bounds.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/base/codec/text.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/container/service_document.h"
#include "objstore/api/azure/operation_table.h"
#include "objstore/api/azure/request/bearer_token.h"
#include "objstore/api/azure/request/blob_marker.h"
#include "objstore/api/azure/request/client_api.h"
#include "objstore/api/azure/request/shared_access.h"
#include "objstore/api/azure/request/shared_key.h"
#include "objstore/api/azure/request/tag_query.h"
#include "objstore/api/azure/route.h"

using namespace strata;
using namespace strata::azure;

namespace {

void fuzz_line(std::string_view text) {
  http::RequestHead head;
  head.method = "GET";
  head.path = text;
  head.query = text;
  head.client = "127.0.0.1";
  for (const char* name : {"host", "authorization", "if-match", "if-modified-since", "x-ms-if-tags",
                           "x-ms-tags", "x-ms-meta-name", "content-md5", "x-ms-content-crc64"}) {
    head.headers.add(name, std::string(text));
  }
  (void)parse_conditions(head.headers).ok();
  (void)parse_metadata(head).ok();
  (void)parse_tags_header(head.headers).ok();
  (void)expected_body(head).ok();
  (void)parse_shared_key(text);
  (void)check_token_claims(text, "account", {}).ok();
  (void)check_token_claims("e30." + codec::to_base64(text) + ".", "account", {}).ok();
  Result<Target> target = parse_target(text.substr(0, text.size() / 2), text);
  const Result<gateway::Parameters> query = parse_query(text);
  if (!target.ok() || !query.ok()) return;
  (void)shared_key_string_to_sign(head, *target, *query, false);
  const Result<SasToken> grant = parse_sas(*query);
  if (grant.ok()) {
    (void)sas_string_to_sign(*grant, *target, *query);
    (void)check_sas(*grant, head, {}).ok();
  }
  head.headers.add("user-agent", std::string(text));
  (void)api_of_client(head, *target);
  const Result<const OperationInfo*> found = route(head, *query, *target);
  if (found.ok()) (void)check_nothing_dropped(**found, head.headers).ok();
}

void fuzz_documents(std::string_view text) {
  const Result<BlobState> state = decode_state(text);
  if (state.ok()) CHECK(decode_state(encode(*state)).ok(), "what was taken can be told");
  const Result<ServiceDocument> service = parse_service_document(std::string(text), nullptr);
  if (service.ok()) CHECK(parse_service_document(render(*service), nullptr).ok());
  object::BucketSettings settings;
  settings.set(object::BucketSetting::kAzure, std::string(text));
  const Result<ContainerState> container = decode_container(settings);
  if (container.ok()) (void)encode(*container);
  for (const Result<TagQuery>& tags : {parse_tag_search(text), parse_tag_condition(text, "h")}) {
    if (tags.ok()) (void)tags->holds({{"a", "b"}});
  }
  const Result<BlobMarker> marker = parse_blob_marker(codec::to_base64(text));
  if (marker.ok()) CHECK(parse_blob_marker(blob_marker_text(*marker))->after == marker->after);
  (void)parse_sas_time(text);
  (void)check_lease({}, text, {}, LeaseOf::kBlob).ok();
  (void)parse_properties(text).ok();
  const std::optional<std::string> snapshot = snapshot_of_time(text);
  if (snapshot) (void)snapshot_time(*snapshot);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  fuzz_line(text);
  fuzz_documents(text);
  return 0;
}
