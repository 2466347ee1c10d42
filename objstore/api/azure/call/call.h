// Call: the context of one Azure request, passed to its operation.
//
// Thread rule: on the event loop of the request's connection; everything passed outlives the task.
#pragma once

#include <optional>
#include <string>

#include "common/base/random.h"
#include "common/gateway/document.h"
#include "common/gateway/fault_injector.h"
#include "common/gateway/parameters.h"
#include "common/gateway/response.h"
#include "common/net/http/message.h"
#include "common/net/http/server.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/azure/call/operation.h"
#include "objstore/api/azure/request/authenticator.h"
#include "objstore/api/azure/request/target.h"
#include "objstore/api/shared/service.h"
#include "objstore/object/composed_objects.h"

namespace strata::azure {

using gateway::empty_response;
using gateway::Response;
using gateway::ResponseTask;

// What Azure's management API sets for an account. Here it holds for all accounts.
struct AccountSettings {
  bool hierarchical = false;  // the namespace; else it is flat
  bool versioning = false;
};

// The dependencies of the operations.
struct Service : api::Service {
  object::ComposedObjects composed;
  RandomSource& random;  // from any thread
  Authenticator authenticator;
  AccountSettings account;
};

// What the parameter "versionid" names.
struct QueriedVersion {
  std::optional<std::string> id{};  // the store's; absent without the parameter
  bool current = true;              // when the request began
};

struct Call {
  Service& service;
  const OperationInfo& operation;
  const http::RequestHead& head;
  const Target& target;
  const gateway::Parameters& query;
  const Identity& identity;
  async::ByteSource& body;
  // The container's bucket, looked up once per request. Its name is empty if it does not exist yet.
  const object::BucketInfo& bucket;
  const bucket_config::BucketRules& rules;
  const bucket_config::ParsedSettings& settings;
  gateway::FaultPlan* fault_plan = nullptr;    // injected faults; null: none
  const object::CauseSource* cause = nullptr;  // origin of the events that the request raises
  http::Summary* summary = nullptr;  // takes the names of ignored parameters; null: nobody does
  QueriedVersion version{};

  [[nodiscard]] io::WallTime now() const { return service.clock.wall_now(); }
  [[nodiscard]] const http::Headers& headers() const noexcept { return head.headers; }
  [[nodiscard]] object::VersionName current() const { return {bucket.name, target.blob, {}}; }

  // Begins a request to the store that changes the call's blob.
  template <typename Request>
  [[nodiscard]] Request to_blob() const {
    Request request;
    request.cause = cause;
    request.bucket = bucket.name;
    request.key = target.blob;
    return request;
  }
};

// "http://HOST:PORT/ACCOUNT", without the account where the host names it.
[[nodiscard]] std::string address_of_account(const Call& call);

[[nodiscard]] Response xml_response(std::string document);

// Reads the request body and reserves memory for its parse tree. Keep the result alive while the
// tree is in use. Fails with RequestBodyTooLarge.
[[nodiscard]] async::Task<Result<gateway::Document>> read_document(const Call& call,
                                                                   size_t bytes_max);

// The same for the body as it comes out of `body`, which may verify it.
[[nodiscard]] async::Task<Result<gateway::Document>> read_document(const Call& call,
                                                                   async::ByteSource& body,
                                                                   size_t bytes_max);

}  // namespace strata::azure
