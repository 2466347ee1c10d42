// Looks for a blob, version, upload or directory whose key is spelled as in the request.
#include "objstore/api/azure/call/blob_name.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/digest/checksum.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kPinnedNamesMax = 1024;

std::string usual_spelling(const Call& call, std::string name) {
  name = with_slashes(std::move(name));
  const bool hierarchical = call.service.account.hierarchical;
  if (hierarchical) {
    const auto both_slashes = [](char one, char next) { return one == '/' && next == '/'; };
    name.erase(std::unique(name.begin(), name.end(), both_slashes), name.end());
  }
  return hierarchical || call.operation.of_data_lake ? clean_path(name) : name;
}

// Up to the end of the first segment with a backslash. A directory shares it with its files,
// because it may vanish with the last of them.
std::string pinned_part(const std::string& key) {
  return key.substr(0, key.find('/', key.find('\\')));
}

std::string pin_of(const std::string& key) {
  return fmt::format("{:016x}", digest::xxh3(as_bytes(pinned_part(key))));
}

Result<bool> is_pinned(const Call& call, const std::string& key) {
  if (call.bucket.name.empty()) return false;
  TRY_ASSIGN(const ContainerState state, decode_container(*call.bucket.settings));
  return has_word(state.pinned_names, pin_of(key));
}

// Whether the key has anything that the call's operation acts on.
async::Task<Result<bool>> exists_as_written(const Call& call, const std::string& key) {
  const OperationInfo& row = call.operation;
  CO_TRY_ASSIGN(object::VersionName name, row.of_version() ? named_version(call) : call.current());
  name.key = key;
  CO_TRY_ASSIGN(const QueriedVersion version, co_await find_queried_version(call, key));
  if (version.id) name.version_id = version.id;
  const Result<object::ObjectInfo> info = co_await call.service.store.describe(name);
  if (!info.ok() && info.error().code != Code::kNotFound) co_return info.error();
  if (info.ok() && (name.version_id || !info->delete_marker)) co_return true;
  if (row.comp == "block" || row.comp == "blocklist") {
    const Result<object::BlockLists> blocks = co_await call.service.composed.list_blocks(name);
    if (!blocks.ok() && blocks.error().code != Code::kNotFound) co_return blocks.error();
    co_return blocks.ok();
  }
  if (row.comp == "undelete") {
    object::ListSoftDeletedRequest deleted;
    deleted.bucket = name.bucket;
    deleted.prefix = key;
    deleted.versions_max = 1;
    CO_TRY_ASSIGN(const object::ListSoftDeletedPage page,
                  co_await call.service.store.list_soft_deleted(std::move(deleted)));
    co_return !page.versions.empty() && page.versions.front().key == key;
  }
  if (!row.of_data_lake) co_return false;
  co_return co_await has_keys_below(call, key);
}

}  // namespace

bool has_other_spelling(const Call& call, std::string_view name) noexcept {
  if (has_backslash(name)) return true;
  return call.service.account.hierarchical && (name.starts_with('/') || name.ends_with('/') ||
                                               name.find("//") != std::string_view::npos);
}

bool lost_final_slash(const Call& call) {
  if (!call.service.account.hierarchical || call.target.blob.ends_with('/')) return false;
  const std::string& path = call.head.path;
  return path.ends_with('/') || path.ends_with("%2F") || path.ends_with("%2f");
}

async::Task<Result<std::string>> key_of_name(const Call& call, const Identity& who,
                                             std::string name) {
  if (!has_other_spelling(call, name)) co_return std::move(name);
  if (!who.signed_with_slashes) {
    CO_TRY_ASSIGN(const bool pinned, is_pinned(call, name));
    if (pinned) co_return std::move(name);
    CO_TRY_ASSIGN(const bool exists, co_await exists_as_written(call, name));
    if (exists) co_return std::move(name);
  }
  const std::string key = with_slashes(std::move(name));
  std::string path = usual_spelling(call, key);
  const OperationInfo& row = call.operation;
  if (path.empty() && row.reads() && !row.of_data_lake) path = kRootBlob;
  // As on Azure, deleting the blob "a/" is refused and does not delete "a".
  const bool deletes_folder_key =
      row.method == "DELETE" && !row.of_data_lake && key.ends_with('/') && path != key;
  if (path.empty() || deletes_folder_key) co_return refuse(code::kInvalidUri);
  if (who.signed_with_slashes && path != key) co_return refuse(code::kAuthenticationFailed);
  co_return std::move(path);
}

async::Task<Status> pin_name(const Call& call, const std::string& key) {
  if (key.ends_with('/') && !has_backslash(key)) co_return Status();  // a repetition is refused
  CO_TRY_ASSIGN(const bool pinned, is_pinned(call, key));
  if (pinned) co_return Status();
  object::VersionName other = call.current();
  other.key = usual_spelling(call, pinned_part(key));
  if (other.key.empty()) co_return Status();
  const Result<object::ObjectInfo> info = co_await call.service.store.describe(other);
  if (!info.ok() && info.error().code != Code::kNotFound) co_return info.error();
  if (!info.ok() || info->delete_marker) {
    CO_TRY_ASSIGN(const bool is_directory, co_await has_keys_below(call, other.key));
    if (!is_directory) co_return Status();
  }
  const std::string pin = pin_of(key) + " ";
  // Not change_container(), which would apply the blob's conditions to the container.
  object::BucketEdit edit = [&pin](const object::BucketInfo&,
                                   object::BucketSettings& settings) -> Status {
    TRY_ASSIGN(ContainerState state, decode_container(settings));
    std::string& pins = state.pinned_names;
    if (pins.size() >= kPinnedNamesMax * pin.size()) pins.erase(0, pin.size());
    pins += pin;
    settings.set(object::BucketSetting::kAzure, encode(state));
    return {};
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket.name, std::move(edit)));
  co_return Status();
}

}  // namespace strata::azure
