// The control API's routes for buckets, which need no S3 client and no signature. The bucket of
// snapshots is not listed, and cannot be emptied or deleted.
#pragma once

#include "common/gateway/route.h"
#include "strata/options/options.h"

namespace strata::app::routes {

struct Bucket {
  std::string name;
  std::string region;
  int64_t created_ms = 0;
  std::string access;  // a PublicAccess, or "custom": the user's own policy or ACL decides
  JSON_FIELDS(Bucket, name, region, created_ms, access)
};

struct BucketList {
  std::vector<Bucket> buckets;
  JSON_FIELDS(BucketList, buckets)
};

struct NewBucket {
  std::string name;
  PublicAccess access = PublicAccess::kNone;
  bool if_absent = false;  // succeed if it exists
  JSON_FIELDS(NewBucket, required(name), access, if_absent)
};

struct CreatedBucket {
  std::string name;
  bool made = true;
  JSON_FIELDS(CreatedBucket, name, made)
  [[nodiscard]] int http_status() const { return made ? 201 : 200; }
};

struct BucketAccess {
  std::string name;
  PublicAccess access{};
  JSON_FIELDS(BucketAccess, name, required(access))
};

struct DeletedObjects {
  uint64_t deleted = 0;
  bool more = false;  // call again
  JSON_FIELDS(DeletedObjects, deleted, more)
};

inline constexpr gateway::Route<gateway::Empty, BucketList> kListBuckets{
    {"listBuckets", "GET", "/v1/buckets", "List the buckets of all accounts"}};
inline constexpr gateway::Route<NewBucket, CreatedBucket> kCreateBucket{
    {"createBucket", "POST", "/v1/buckets", "Create a bucket; 200 if if_absent finds it",
     gateway::Channel::kConsole, 201}};
inline constexpr gateway::Route<BucketAccess, gateway::Empty> kSetBucketAccess{
    {"setBucketAccess", "POST", "/v1/buckets/{name}/access", "Make a bucket public or private"}};
inline constexpr gateway::Route<gateway::Named, DeletedObjects> kEmptyBucket{
    {"emptyBucket", "POST", "/v1/buckets/{name}/empty", "Delete a batch of a bucket's objects"}};
inline constexpr gateway::Route<gateway::Named, gateway::Empty> kDeleteBucket{
    {"deleteBucket", "DELETE", "/v1/buckets/{name}", "Delete an empty bucket"}};

}  // namespace strata::app::routes
