// Converts between the times that name versions on Azure and the store's version ids.
#include "objstore/api/azure/call/versions.h"

#include <algorithm>
#include <utility>

#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/object/records/timed_versions.h"
#include "objstore/object/records/version_id.h"

namespace strata::azure {
namespace {

constexpr size_t kFirstVersionsRead = 8;

// Versions and snapshots write their times alike.
std::string time_of_version(const object::ObjectInfo& info) {
  return snapshot_time(
      object::snapshot_id(object::tick_of_version(info.version_id, info.modified)));
}

bool is_named_by_time(const Call& call, const object::ObjectInfo& info, bool current) {
  if (info.version_id == object::kNullVersion) return !current && has_azure_versions(call);
  return object::tick_of_version_id(info.version_id).has_value();
}

async::Task<Result<QueriedVersion>> find_version_at(const Call& call, const std::string& key,
                                                    uint64_t tick) {
  object::ListVersionsRequest list{call.bucket.name, key, "", "", "", kFirstVersionsRead};
  for (;;) {
    CO_TRY_ASSIGN(const object::ListVersionsPage page,
                  co_await call.service.store.list_versions(list));
    for (const object::ListedVersion& version : page.versions) {
      const object::ObjectInfo& info = version.info;
      if (info.key == key && !info.delete_marker && is_named_by_time(call, info, version.latest) &&
          object::tick_of_version(info.version_id, info.modified) == tick) {
        QueriedVersion found{info.version_id, version.latest};
        co_return std::move(found);
      }
    }
    if (!page.truncated || page.next_key_marker != key) break;
    list.key_marker = key;
    list.version_id_marker = page.next_version_id_marker;
    list.versions_max = std::min(list.versions_max * 2, object::kListKeysMax);
  }
  // A well-formed id that no version has.
  QueriedVersion missing{object::make_timed_version_id(store::Sequence(0), tick, 0), false};
  co_return std::move(missing);
}

}  // namespace

bool has_azure_versions(const Call& call) noexcept {
  return !call.bucket.name.empty() && object::has_timed_versions(*call.bucket.settings);
}

bool awaits_account_versioning(const Call& call) noexcept {
  return call.service.account.versioning && call.operation.level == Level::kBlob &&
         !call.operation.reads() && !call.bucket.name.empty() &&
         object::versioning_of(call.bucket) == object::Versioning::kNever;
}

async::Task<Result<object::BucketInfo>> apply_account_versioning(const Call& call) {
  object::BucketEdit edit = [](const object::BucketInfo& bucket, object::BucketSettings& settings) {
    if (object::versioning_of(bucket) == object::Versioning::kNever) {
      object::enable_timed_versions(settings);
    }
    return Status();
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket.name, std::move(edit)));
  co_return co_await call.service.store.bucket(call.bucket.name);
}

std::string version_id_of(const object::ObjectInfo& info) {
  const std::string& id = info.version_id;
  if (id == object::kNullVersion || object::tick_of_snapshot(id)) return {};
  return object::tick_of_version_id(id) ? time_of_version(info) : id;
}

std::string listed_version_id(const Call& call, const object::ObjectInfo& info, bool current) {
  if (is_named_by_time(call, info, current)) return time_of_version(info);
  return has_azure_versions(call) ? version_id_of(info) : info.version_id;
}

async::Task<Result<QueriedVersion>> find_queried_version(const Call& call, std::string key) {
  QueriedVersion version;
  const std::string* const text = call.query.find("versionid");
  if (text == nullptr || !call.operation.of_version()) co_return std::move(version);
  if (const auto tick = object::tick_of_snapshot(snapshot_of_time(*text).value_or(""))) {
    co_return co_await find_version_at(call, key, *tick);
  }
  object::VersionName name{call.bucket.name, std::move(key), {}};
  const Result<object::ObjectInfo> newest = co_await call.service.store.describe(std::move(name));
  if (!newest.ok() && newest.error().code != Code::kNotFound) co_return newest.error();
  version.id = *text;
  version.current = newest.ok() && newest->version_id == *text;
  co_return std::move(version);
}

void add_read_version_headers(const Call& call, const object::ObjectInfo& info,
                              http::Headers& headers) {
  if (!call.version.current) {
    if (is_named_by_time(call, info, false)) headers.set("x-ms-version-id", time_of_version(info));
  } else if (!version_id_of(info).empty()) {
    headers.add("x-ms-is-current-version", "true");
  }
}

}  // namespace strata::azure
