// Looks up Data Lake paths.
#include "objstore/api/azure/lake/directory.h"

#include <utility>

#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

async::Task<Result<Path>> find_path(const Call& call, std::string path) {
  Path found;
  if (path.empty()) {
    found.directory = true;
    CO_TRY_ASSIGN(found.state, root_state(call.bucket));
    co_return std::move(found);
  }
  object::VersionName name{call.bucket.name, path, {}};
  Result<object::ObjectInfo> info = co_await call.service.store.describe(std::move(name));
  if (info.ok() && !info->delete_marker) {
    CO_TRY_ASSIGN(found.state, state_of(*info));
    found.directory = found.state.directory;
    found.info = std::move(*info);
    co_return std::move(found);
  }
  if (!info.ok() && info.error().code != Code::kNotFound) co_return std::move(info).error();
  CO_TRY_ASSIGN(found.directory, co_await has_keys_below(call, path));
  if (!found.directory) co_return refuse(code::kPathNotFound);
  co_return std::move(found);
}

}  // namespace strata::azure
