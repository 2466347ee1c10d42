// The admin operations on the server itself. Only the owner's account may call them.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "common/gateway/journal.h"
#include "common/gateway/protocol.h"
#include "common/runtime/async/blocking_pool.h"
#include "objstore/api/s3/request/parsed_request.h"
#include "objstore/api/shared/service.h"
#include "objstore/services/notifications/webhook_registry.h"
#include "objstore/store/store.h"

namespace strata::minio_admin {

struct ServerState {
  std::string version;
  std::chrono::seconds uptime{};
  store::StoreStatus store;
};

// The references outlive the protocol.
struct ServerDeps {
  const api::Service& objects;
  async::BlockingPool& pool;
  RandomSource& random;  // cryptographically secure
  notifications::WebhookRegistry& webhooks;
  const gateway::Journal& journal;
  gateway::Authenticate authenticate;
  std::function<ServerState()> server_state;  // called on the pool
  // Whether others than a root may call. Policies that were written for AWS restrict "iam:"
  // actions, and may allow "admin:" actions by accident.
  bool serves_users = false;
};

// Authorized and decrypted. It outlives the operation's task.
struct ServerCall {
  const ServerDeps& server;
  const s3::Query& query;
  std::string_view body;
  std::string endpoint;  // the host that the client asked
};

// server_info.cc
[[nodiscard]] gateway::ResponseTask server_info(const ServerCall& call);
[[nodiscard]] gateway::ResponseTask data_usage(const ServerCall& call);

// server_config.cc
[[nodiscard]] gateway::ResponseTask get_config(const ServerCall& call);
[[nodiscard]] gateway::ResponseTask set_config(const ServerCall& call);
[[nodiscard]] gateway::ResponseTask reset_config(const ServerCall& call);
[[nodiscard]] gateway::ResponseTask control_service(const ServerCall& call);

// trace_stream.cc
[[nodiscard]] gateway::ResponseTask trace_requests(const ServerCall& call);

}  // namespace strata::minio_admin
