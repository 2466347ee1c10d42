// SettingsCache: parses a bucket's documents and logs the unreadable ones.
#include "objstore/object/bucket_config/cache/parsed_settings.h"

#include "common/base/log.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"

namespace strata::bucket_config {
namespace {

using object::BucketSetting;

template <typename T>
void take(const object::BucketInfo& bucket, Result<T> parsed, std::optional<T>& into) {
  if (parsed.ok()) {
    into = std::move(*parsed);
    return;
  }
  // Releases have used both event names, and alerts may match either.
  for (const char* event : {"bucket.setting_unreadable", "s3.setting_unreadable"}) {
    log::error(event, {{"bucket", bucket.name}, {"error", parsed.error().to_string()}});
  }
}

ParsedSettings parse(const object::BucketInfo& bucket) {
  ParsedSettings parsed;
  if (const std::string* cors = bucket.settings->find(BucketSetting::kCors)) {
    take(bucket, bucket_config::parse_cors(*cors), parsed.cors);
  }
  if (const std::string* lifecycle = bucket.settings->find(BucketSetting::kLifecycle)) {
    take(bucket, bucket_config::parse_lifecycle(*lifecycle, 0), parsed.lifecycle);
  }
  if (const std::string* encryption = bucket.settings->find(BucketSetting::kEncryption)) {
    take(bucket, bucket_config::parse_default_encryption(*encryption), parsed.encryption);
    parsed.unreadable_encryption = !parsed.encryption;
  }
  if (const std::string* website = bucket.settings->find(BucketSetting::kWebsite)) {
    take(bucket, bucket_config::parse_website(*website), parsed.website);
  }
  if (const std::string* logging = bucket.settings->find(BucketSetting::kLogging)) {
    take(bucket, bucket_config::read_logging(*logging), parsed.logging);
  }
  parsed.restrictions = restrictions_of(*bucket.settings);
  return parsed;
}

}  // namespace

std::shared_ptr<const ParsedSettings> SettingsCache::of(const object::BucketInfo& bucket) {
  if (bucket.settings->find(BucketSetting::kCors) == nullptr &&
      bucket.settings->find(BucketSetting::kLifecycle) == nullptr &&
      bucket.settings->find(BucketSetting::kEncryption) == nullptr &&
      bucket.settings->find(BucketSetting::kGoogle) == nullptr &&
      bucket.settings->find(BucketSetting::kLogging) == nullptr &&
      bucket.settings->find(BucketSetting::kWebsite) == nullptr) {
    return nothing_;
  }
  {
    const MutexLock lock(mutex_);
    const auto found = by_bucket_.find(bucket.name);
    if (found != by_bucket_.end() && found->second.source.lock() == bucket.settings) {
      return found->second.parsed;
    }
  }
  auto parsed = std::make_shared<const ParsedSettings>(parse(bucket));
  const MutexLock lock(mutex_);
  if (by_bucket_.size() >= kEntriesMax && by_bucket_.find(bucket.name) == by_bucket_.end()) {
    by_bucket_.erase(by_bucket_.begin());
  }
  by_bucket_[bucket.name] = {bucket.settings, parsed};
  return parsed;
}

}  // namespace strata::bucket_config
