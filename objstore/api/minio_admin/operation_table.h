// The admin calls that are served. They are listed among IAM's, so their names begin with "Minio".
#pragma once

#include <span>

#include "common/gateway/operation.h"
#include "common/net/http/message.h"
#include "objstore/api/minio_admin/call.h"
#include "objstore/api/minio_admin/server_calls.h"

namespace strata::minio_admin {

enum RouteFlag : uint8_t {
  kDecrypts = 1,  // its request
  kEncrypts = 2,  // its response
  kForSelf = 4,   // users may call it for themselves, unless a policy denies it
  kNoContent = 8,
  kOwnerOnly = 16,  // no policy allows it: only the server's owner decides what the server calls
};

struct Route : gateway::Operation {
  std::string_view method;
  std::string_view path;
  Result<Json> (*run)(const Call& call);  // null: it is about the server, not the directory
  unsigned flags = 0;
  gateway::ResponseTask (*run_on_server)(const ServerCall& call) = nullptr;

  [[nodiscard]] bool has(RouteFlag flag) const { return (flags & flag) != 0; }
};

[[nodiscard]] std::span<const Route> admin_routes() noexcept;
// Null if the request is for no call that is served.
[[nodiscard]] const Route* find_route(const http::RequestHead& head);

}  // namespace strata::minio_admin
