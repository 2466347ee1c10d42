// Request types for soft delete. If a bucket enables it (records/soft_delete.h), a version that is
// deleted, or overwritten without versioning, is retained with its data until it expires. It is
// addressed by its generation.
//
// Ordinary reads, listings and the S3 API do not see such versions. A version under object lock
// cannot be removed, so it is never soft-deleted. Deleting an otherwise empty bucket purges them.
//
// The methods are those of ObjectStore; the lifecycle worker purges expired versions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "objstore/object/records/event.h"
#include "objstore/object/records/types.h"

namespace strata::object {

struct ListSoftDeletedRequest {
  std::string bucket;
  std::string prefix;
  std::string delimiter;
  std::string after_key;          // keys and common prefixes after this one, or
  uint64_t after_generation = 0;  // what follows this version of it
  size_t versions_max = kListKeysMax;
};
struct ListSoftDeletedPage {
  std::vector<ObjectInfo> versions;  // with ObjectInfo::soft_deleted; by key, the newest first
  std::vector<std::string> common_prefixes;
  bool truncated = false;
  std::string next_key;
  uint64_t next_generation = 0;  // 0 after a common prefix
};

struct SoftDeletedName {
  std::string bucket;
  std::string key;
  uint64_t generation = 0;
};

// The restored version becomes the current version, with a new generation and time; the one before
// is treated as if it were overwritten.
struct RestoreRequest {
  SoftDeletedName name;
  Conditions conditions;  // on the current version
  bool keep_acl = true;   // else the version has no access control list of its own
  const CauseSource* cause = nullptr;
};

}  // namespace strata::object
