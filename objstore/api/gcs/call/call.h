// Call: the context of one GCS request, passed to its operation.
//
// Thread rule: on the event loop of the request's connection; everything passed outlives the task.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/gateway/fault_injector.h"
#include "common/gateway/parameters.h"
#include "common/gateway/response.h"
#include "common/net/http/message.h"
#include "common/net/http/server.h"
#include "common/net/http/site.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/task.h"
#include "objstore/api/gcs/call/crc_cache.h"
#include "objstore/api/gcs/call/operation.h"
#include "objstore/api/gcs/call/recent_responses.h"
#include "objstore/api/gcs/call/upload_sessions.h"
#include "objstore/api/gcs/request/authenticator.h"
#include "objstore/api/shared/service.h"

namespace strata::gcs {

using gateway::empty_response;
using gateway::Response;
using gateway::ResponseTask;
using http::address_of_request;

// The dependencies of the operations.
struct Service : api::Service {
  RandomSource* secrets = nullptr;  // secure source for access keys; null: none are created
  UploadSessions sessions;
  std::shared_ptr<CrcCache> crcs = std::make_shared<CrcCache>();
  std::shared_ptr<RecentResponses> responses = std::make_shared<RecentResponses>();
};

struct Call {
  Service& service;
  const OperationInfo& operation;
  const http::RequestHead& head;
  const gateway::Parameters& query;
  const Identity& identity;
  const access::Caller& caller;  // from `identity`
  async::ByteSource& body;
  MemoryLease& document_memory;  // see read_document
  // The names in the path, decoded; empty where it has none.
  const std::string& bucket_name;
  const std::string& object_name;
  const std::string& third_name;  // further path names: an entity or a destination
  const std::string& fourth_name;
  // Looked up once per request. Its name is empty if the bucket does not exist yet.
  const object::BucketInfo& bucket;
  const bucket_config::BucketRules& rules;
  const bucket_config::ParsedSettings& settings;
  http::Summary& summary;                         // the request's record
  const form_upload::FormFields* form = nullptr;  // of an upload by form, whose file is the body
  gateway::FaultPlan* fault_plan = nullptr;       // injected faults; null: none
  const object::CauseSource* cause = nullptr;     // origin of the events that the request raises

  // A copy of this call that addresses another object, such as a copy's destination. Both arguments
  // outlive the result.
  [[nodiscard]] Call at(const api::Bucket& other, const std::string& key) const;
};

inline constexpr std::string_view kJsonType = "application/json; charset=UTF-8";

[[nodiscard]] Response json_response(std::string document);
// One page of a collection. items: JSON documents. An empty list or token is left out.
[[nodiscard]] Response list_response(std::string_view kind, const std::vector<std::string>& items,
                                     std::string_view next_token = {});

// Edits the call's bucket and returns the result, unaffected by later requests.
[[nodiscard]] async::Task<Result<object::BucketInfo>> edited_bucket(const Call& call,
                                                                    object::BucketEdit edit);

}  // namespace strata::gcs
