// storage.buckets.testIamPermissions: which of Google's permissions the caller holds.
#include <algorithm>
#include <utility>

#include "common/gateway/ignored.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {
namespace {

struct PermissionAction {
  std::string_view permission;
  std::string_view action;
  std::string_view key{};  // empty: the action is on the bucket
};
constexpr PermissionAction kPermissions[] = {
    {"storage.buckets.get", "s3:ListBucket"},
    {"storage.buckets.update", "s3:PutBucketTagging"},
    {"storage.buckets.delete", "s3:DeleteBucket"},
    {"storage.buckets.getIamPolicy", "s3:GetBucketPolicy"},
    {"storage.buckets.setIamPolicy", "s3:PutBucketPolicy"},
    {"storage.objects.list", "s3:ListBucket"},
    {"storage.objects.get", "s3:GetObject", "*"},
    {"storage.objects.create", "s3:PutObject", "*"},
    {"storage.objects.update", "s3:PutObject", "*"},
    {"storage.objects.delete", "s3:DeleteObject", "*"},
    {"storage.objects.move", "s3:DeleteObject", "*"},
    {"storage.objects.restore", "s3:PutObject", "*"},
    {"storage.objects.getIamPolicy", "s3:GetObjectAcl", "*"},
    {"storage.objects.setIamPolicy", "s3:PutObjectAcl", "*"},
    {"storage.objects.setRetention", "s3:PutObjectRetention", "*"},
    {"storage.objects.overrideUnlockedRetention", "s3:BypassGovernanceRetention", "*"},
    {"storage.multipartUploads.create", "s3:PutObject", "*"},
    {"storage.multipartUploads.abort", "s3:AbortMultipartUpload", "*"},
    {"storage.multipartUploads.listParts", "s3:ListMultipartUploadParts", "*"},
    {"storage.multipartUploads.list", "s3:ListBucketMultipartUploads"},
    {"storage.managedFolders.create", "s3:PutObject", "*"},
    {"storage.managedFolders.delete", "s3:DeleteObject", "*"},
    {"storage.managedFolders.get", "s3:ListBucket"},
    {"storage.managedFolders.list", "s3:ListBucket"},
};

}  // namespace

ResponseTask test_iam_permissions(const Call& call) {
  JsonWriter out;
  out.open().text("kind", "storage#testIamPermissionsResponse").open_list("permissions");
  for (const auto& [name, permission] : call.query.all()) {
    if (name != "permissions") continue;
    const auto* const row =
        std::ranges::find(kPermissions, permission, &PermissionAction::permission);
    if (row == std::end(kPermissions)) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, name);
      continue;
    }
    const std::string key(row->key);
    const Status allowed = co_await require(call, row->action, key);
    if (allowed.ok()) out.item(permission);
  }
  out.close_list().close();
  co_return json_response(std::move(out).take());
}

}  // namespace strata::gcs
