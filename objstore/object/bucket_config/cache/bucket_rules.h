// BucketRules: a bucket's owner and parsed access control settings, with a cache of them.
//
// Parsed once for each change of the settings, not per request. Thread rule: any loop.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>

#include "common/auth/access/bucket_access.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::bucket_config {

struct BucketRestrictions;

// Cheap to copy.
struct BucketRules {
  std::string name;   // empty: no bucket is concerned, or none that exists
  std::string owner;  // its account
  std::shared_ptr<const access::BucketAccess> access = access::BucketAccess::plain();
  std::shared_ptr<const BucketRestrictions> restrictions{};  // null: none
  std::shared_ptr<const object::Tags> tags{};                // that policies see; null: ABAC is off
  bool requester_pays = false;
};

// Whether attribute-based access control is on. Then tags decide access, and only the calls whose
// own actions guard them may change them.
[[nodiscard]] bool has_abac(const object::BucketSettings& settings) noexcept;
[[nodiscard]] Result<object::Tags> bucket_tags(const object::BucketSettings& settings);

class BucketRulesCache {
 public:
  // first_owner: the account that owns buckets with no recorded owner.
  explicit BucketRulesCache(std::string first_owner) : first_owner_(std::move(first_owner)) {}

  // kCorrupt for settings that cannot be parsed: then all access is denied.
  [[nodiscard]] Result<BucketRules> rules_of(const object::BucketInfo& bucket);

 private:
  struct Entry {
    std::shared_ptr<const object::BucketSettings> settings;  // the source of `access`
    std::shared_ptr<const access::BucketAccess> access;
    std::shared_ptr<const BucketRestrictions> restrictions;
    std::shared_ptr<const object::Tags> tags;
  };
  const std::string first_owner_;
  SharedMutex mutex_;
  // Only buckets with access settings; entries of deleted buckets are evicted when it is full.
  std::unordered_map<std::string, Entry> entries_ GUARDED_BY(mutex_);
};

}  // namespace strata::bucket_config
