// storage.managedFolders: list, insert, get and delete. Also storage.folders.list, which always
// returns an empty list here.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/managed_folders.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr size_t kFoldersOfPage = 1000;
constexpr std::ptrdiff_t kFolderDepthMax = 15;
constexpr uint64_t kFolderMetageneration = 1;  // nothing changes a folder

Result<std::string> folder_name(std::string name) {
  if (!name.ends_with('/')) name += '/';
  if (name.starts_with('/') || name.size() > object::kKeyBytesMax ||
      name.find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos ||
      std::ranges::count(name, '/') > kFolderDepthMax) {
    return invalid("The name of a managed folder has 1 to 1,024 bytes and at most 15 levels.");
  }
  return name;
}

Error no_folder() {
  return {Code::kNotFound, code::kNotFound, "The specified managed folder does not exist."};
}

std::string folder_json(const Call& call, const ManagedFolder& folder) {
  JsonWriter out;
  out.open().text("kind", "storage#managedFolder");
  out.text("id", call.bucket_name + "/" + folder.name);
  out.text("selfLink", address_of_request(call.head) + "/storage/v1/b/" + call.bucket_name +
                           "/managedFolders/" + codec::uri_encode(folder.name, true));
  out.text("name", folder.name).text("bucket", call.bucket_name);
  out.long_number("metageneration", kFolderMetageneration);
  out.text("createTime", folder.created).text("updateTime", folder.created).close();
  return std::move(out).take();
}

}  // namespace

ResponseTask list_no_folders(const Call& /*call*/) {
  co_return json_response(R"({"kind":"storage#folders"})");
}

ResponseTask list_managed_folders(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("pageSize"));
  const size_t most = wanted.value_or(0) == 0 ? kFoldersOfPage : *wanted;
  const std::string after = codec::from_base64(call.query.get("pageToken")).value_or("");
  std::vector<std::string> items;
  std::string last;
  for (const ManagedFolder& folder : managed_folders_of(*call.bucket.settings)) {
    if (folder.name <= after || !folder.name.starts_with(call.query.get("prefix"))) continue;
    if (items.size() == most)
      co_return list_response("storage#managedFolders", items, codec::to_base64(last));
    items.push_back(folder_json(call, folder));
    last = folder.name;
  }
  co_return list_response("storage#managedFolders", items);
}

ResponseTask insert_managed_folder(const Call& call) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  ManagedFolder folder;
  CO_TRY_ASSIGN(folder.name, folder_name(text_in(document, "name")));
  CO_TRY(co_await require(call, "s3:PutObject", folder.name));
  folder.created = codec::format_iso8601(call.service.clock.wall_now());
  object::BucketEdit edit = [&](const object::BucketInfo&,
                                object::BucketSettings& settings) -> Status {
    if (has_uniform_access(settings)) return add_managed_folder(settings, folder);
    return Error(Code::kPreconditionFailed, code::kNeedsUniformAccess,
                 "Uniform bucket-level access is required to be enabled on the bucket in order to "
                 "perform this operation.");
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket_name, std::move(edit)));
  co_return json_response(folder_json(call, folder));
}

ResponseTask get_managed_folder(const Call& call) {
  CO_TRY(require_of_bucket(call, "s3:ListBucket"));
  CO_TRY_ASSIGN(const std::string name, folder_name(call.object_name));
  for (const ManagedFolder& folder : managed_folders_of(*call.bucket.settings)) {
    if (folder.name != name) continue;
    CO_TRY(check_metageneration(call, kFolderMetageneration));
    co_return json_response(folder_json(call, folder));
  }
  co_return no_folder();
}

ResponseTask delete_managed_folder(const Call& call) {
  CO_TRY_ASSIGN(const std::string name, folder_name(call.object_name));
  CO_TRY(co_await require(call, "s3:DeleteObject", name));
  CO_TRY_ASSIGN(const bool may_hold, call.query.flag("allowNonEmpty"));
  object::ListRequest first;
  first.bucket = call.bucket_name;
  first.prefix = name;
  first.keys_max = 1;
  CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(std::move(first)));
  object::BucketEdit edit = [&](const object::BucketInfo&,
                                object::BucketSettings& settings) -> Status {
    if (!remove_managed_folder(settings, name)) return no_folder();
    TRY(check_metageneration(call, kFolderMetageneration));
    const bool holds = !page.objects.empty() ||
                       std::ranges::any_of(managed_folders_of(settings), [&](const auto& other) {
                         return other.name.starts_with(name);
                       });
    if (!holds || may_hold) return {};
    return Error(Code::kConflict, "The managed folder you tried to delete is not empty.");
  };
  CO_TRY(co_await call.service.store.edit_bucket(call.bucket_name, std::move(edit)));
  co_return empty_response(204);
}

}  // namespace strata::gcs
