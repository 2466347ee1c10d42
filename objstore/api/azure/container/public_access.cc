// Parses x-ms-blob-public-access and applies it to the bucket's settings.
#include "objstore/api/azure/container/public_access.h"

#include <vector>

#include "common/auth/access/bucket_access.h"
#include "common/base/parse.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/container/public_statements.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr std::string_view kBlobs = "AzurePublicBlobs";
constexpr std::string_view kContainerAccess = "AzurePublicContainer";
constexpr PublicStatement kStatements[] = {{kBlobs, "s3:GetObject"},
                                           {kContainerAccess, "s3:GetObject s3:ListBucket"}};

}  // namespace

Result<std::string> public_access_header(const Call& call) {
  std::string access = ascii_lower(call.headers().get("x-ms-blob-public-access"));
  if (!access.empty() && access != "blob" && access != "container") {
    return bad_header("x-ms-blob-public-access");
  }
  if (!access.empty()) {
    TRY(require_of_container(call, "s3:PutBucketPolicy"));
    TRY(require_of_container(call, "s3:PutBucketPublicAccessBlock"));
  }
  return access;
}

Status set_public_access(const std::string& bucket, const std::string& access,
                         object::BucketSettings& settings) {
  std::vector<std::string_view> wanted;
  if (!access.empty()) wanted.push_back(access == "blob" ? kBlobs : kContainerAccess);
  TRY(set_public_statements(bucket, kStatements, wanted, settings));
  if (wanted.empty()) return {};
  const access::PublicAccessBlock open{false, false, false, false};
  settings.set(object::BucketSetting::kPublicAccessBlock, access::encode_public_access_block(open));
  return {};
}

}  // namespace strata::azure
