// Looks up Data Lake paths.
#include "objstore/api/azure/lake/directory.h"

#include <algorithm>
#include <utility>

#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

async::Task<Result<object::ListPage>> list_below(const Call& call, const std::string& path,
                                                 size_t most) {
  return call.service.store.list({call.bucket.name, path.empty() ? "" : path + "/", "", "", most});
}

async::Task<Result<bool>> has_children(const Call& call, std::string path) {
  CO_TRY_ASSIGN(const object::ListPage page, co_await list_below(call, path, 1));
  co_return !page.objects.empty();
}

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
  CO_TRY_ASSIGN(found.directory, co_await has_children(call, std::move(path)));
  if (!found.directory) co_return refuse(code::kPathNotFound);
  co_return std::move(found);
}

}  // namespace strata::azure
