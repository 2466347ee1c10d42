// Parses and caches each bucket's access control settings.
#include "objstore/object/bucket_config/cache/bucket_rules.h"

#include <utility>

#include "common/base/mutex.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"
#include "objstore/object/bucket_config/tag_document.h"

namespace strata::bucket_config {

namespace {

access::BucketDocuments documents_of(const object::BucketSettings& settings) {
  access::BucketDocuments documents;
  documents.policy = settings.find(object::BucketSetting::kPolicy);
  documents.acl = settings.find(object::BucketSetting::kAcl);
  documents.ownership = settings.find(object::BucketSetting::kOwnership);
  documents.public_access_block = settings.find(object::BucketSetting::kPublicAccessBlock);
  return documents;
}

}  // namespace

bool has_abac(const object::BucketSettings& settings) noexcept {
  return settings.find(object::BucketSetting::kAbac) != nullptr;
}

Result<object::Tags> bucket_tags(const object::BucketSettings& settings) {
  const std::string* const document = settings.find(object::BucketSetting::kTagging);
  if (document == nullptr) return object::Tags();
  Result<object::Tags> tags = bucket_config::parse_tags(*document);
  if (!tags.ok()) return Error(Code::kCorrupt, "the bucket's tags cannot be read");
  return tags;
}

Result<BucketRules> BucketRulesCache::rules_of(const object::BucketInfo& bucket) {
  BucketRules rules;
  rules.name = bucket.name;
  rules.owner = bucket.owner.empty() ? first_owner_ : bucket.owner;
  rules.requester_pays = bucket.settings->find(object::BucketSetting::kRequesterPays) != nullptr;
  const access::BucketDocuments documents = documents_of(*bucket.settings);
  if (documents.policy == nullptr && documents.acl == nullptr && documents.ownership == nullptr &&
      documents.public_access_block == nullptr &&
      bucket.settings->find(object::BucketSetting::kGoogle) == nullptr &&
      !has_abac(*bucket.settings)) {
    return rules;
  }
  {
    const ReaderLock lock(mutex_);
    const auto found = entries_.find(bucket.name);
    if (found != entries_.end() && found->second.settings == bucket.settings) {
      rules.access = found->second.access;
      rules.restrictions = found->second.restrictions;
      rules.tags = found->second.tags;
      return rules;
    }
  }
  TRY_ASSIGN(access::BucketAccess parsed, access::BucketAccess::parse(bucket.name, documents));
  rules.access = std::make_shared<const access::BucketAccess>(std::move(parsed));
  rules.restrictions = restrictions_of(*bucket.settings);
  if (has_abac(*bucket.settings)) {
    TRY_ASSIGN(object::Tags tags, bucket_tags(*bucket.settings));
    rules.tags = std::make_shared<const object::Tags>(std::move(tags));
  }
  const MutexLock lock(mutex_);
  if (entries_.size() >= object::kBucketsMax) entries_.clear();
  entries_.insert_or_assign(bucket.name,
                            Entry{bucket.settings, rules.access, rules.restrictions, rules.tags});
  return rules;
}

}  // namespace strata::bucket_config
