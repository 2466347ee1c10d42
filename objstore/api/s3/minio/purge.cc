// `mc rm --purge`: removes a key and the keys below it, with all their versions.
#include "common/runtime/async/when_all.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/minio/extensions.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {
namespace {

constexpr size_t kPurgedAtOnce = 32;
constexpr size_t kPurgedPagesMax = 32'768;  // others may keep writing

// A refusal deletes nothing, and a purge that is cut short makes no older version current.
enum class PurgePass : uint8_t { kAuthorize, kNoncurrent, kRest };
constexpr PurgePass kPurgePasses[] = {PurgePass::kAuthorize, PurgePass::kNoncurrent,
                                      PurgePass::kRest};

Status authorize_purge(const Call& call, const object::ObjectInfo& info) {
  TRY(require(call, "s3:DeleteObject", info.key));
  if (!keeps_versions(call.bucket)) return {};
  return api::require_of(requester_of(call),
                         {call.rules, "s3:DeleteObject", info.key, info.version_id}, nullptr);
}

// prefix: a folder, or else exactly one key.
async::Task<Status> run_purge_pass(const Call& call, std::string prefix, PurgePass pass) {
  object::ListVersionsRequest list;
  list.bucket = call.request.bucket();
  list.prefix = prefix;
  list.versions_max = kPurgedAtOnce;
  for (size_t pages = 0; pages < kPurgedPagesMax; ++pages) {
    CO_TRY_ASSIGN(object::ListVersionsPage page, co_await call.service.store.list_versions(list));
    std::vector<async::Task<Result<object::Removal>>> tasks;
    for (const object::ListedVersion& version : page.versions) {
      if (!prefix.ends_with('/') && version.info.key != prefix) {
        page.truncated = false;
        break;
      }
      CO_TRY(authorize_purge(call, version.info));
      if (pass == PurgePass::kAuthorize || (pass == PurgePass::kNoncurrent && version.latest)) {
        // Only a version that stays is a marker.
        list.key_marker = version.info.key;
        list.version_id_marker = version.info.version_id;
        continue;
      }
      object::RemoveRequest remove;
      remove.cause = call.cause;
      remove.bucket = list.bucket;
      remove.key = version.info.key;
      remove.version_id = version.info.version_id;
      tasks.push_back(call.service.store.remove(std::move(remove)));
    }
    const std::vector<Result<object::Removal>> outcomes =
        co_await async::when_all(std::move(tasks));
    for (const Result<object::Removal>& outcome : outcomes) {
      if (!outcome.ok()) co_return outcome.error();
    }
    if (!page.truncated) co_return Status();
  }
  co_return invalid_request("One request purges about a million versions. Name a longer prefix.");
}

}  // namespace

ResponseTask purge_objects(const Call& call) {
  if (call.bucket.settings->find(object::BucketSetting::kObjectLock) != nullptr) {
    co_return invalid_request("x-minio-force-delete is not allowed in a bucket with object lock.");
  }
  const std::string& key = call.request.key();
  const std::string folder = key + '/';
  for (const PurgePass pass : kPurgePasses) {
    CO_TRY(co_await run_purge_pass(call, key, pass));
    if (key.ends_with('/') || folder.size() > object::kKeyBytesMax) continue;
    CO_TRY(co_await run_purge_pass(call, folder, pass));
  }
  co_return empty_response(204);
}

}  // namespace strata::s3
