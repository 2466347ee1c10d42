// Lists one page of versions and removes them, several at once.
#include "objstore/api/shared/empty_bucket.h"

#include <algorithm>

#include "common/runtime/async/when_all.h"

namespace strata::api {
namespace {

constexpr size_t kVersionsEmptiedMax = 1000;
constexpr size_t kRemovalsAtOnce = 32;

}  // namespace

async::Task<Result<RemovedVersions>> empty_some(object::ObjectStore& objects, std::string bucket) {
  object::ListVersionsRequest list;
  list.bucket = bucket;
  list.versions_max = kVersionsEmptiedMax;
  CO_TRY_ASSIGN(const object::ListVersionsPage page,
                co_await objects.list_versions(std::move(list)));
  const size_t count = page.versions.size();
  for (size_t begin = 0; begin < count; begin += kRemovalsAtOnce) {
    const size_t end = std::min(begin + kRemovalsAtOnce, count);
    std::vector<async::Task<Result<object::Removal>>> tasks;
    for (size_t i = begin; i < end; ++i) {
      object::RemoveRequest remove;
      remove.bucket = bucket;
      remove.key = page.versions[i].info.key;
      remove.version_id = page.versions[i].info.version_id;
      tasks.push_back(objects.remove(std::move(remove)));
    }
    const std::vector<Result<object::Removal>> outcomes =
        co_await async::when_all(std::move(tasks));
    for (size_t i = begin; i < end; ++i) {
      if (outcomes[i - begin].ok()) continue;
      co_return outcomes[i - begin].error().with_context(page.versions[i].info.key);
    }
  }
  co_return RemovedVersions{count, page.truncated};
}

}  // namespace strata::api
