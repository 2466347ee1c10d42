// The response to `mc admin info`.
#pragma once

#include <chrono>
#include <string>

#include "objstore/api/shared/service.h"
#include "objstore/store/store.h"

namespace strata::minio_admin {

struct ServerState {
  std::string version;
  std::chrono::seconds uptime{};
  store::StoreStatus store;
};

// Returns JSON. endpoint: the host that the client asked. `objects` outlives the task.
[[nodiscard]] async::Task<Result<std::string>> server_info(const api::Service& objects,
                                                           ServerState state, std::string endpoint);

}  // namespace strata::minio_admin
