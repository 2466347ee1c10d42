// ParsedSettings: a bucket's CORS, lifecycle, encryption, website and logging settings, parsed and
// cached until they change.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/base/mutex.h"
#include "objstore/object/bucket_config/cors.h"
#include "objstore/object/bucket_config/default_encryption.h"
#include "objstore/object/bucket_config/lifecycle.h"
#include "objstore/object/bucket_config/logging.h"
#include "objstore/object/bucket_config/website.h"
#include "objstore/object/records/bucket_settings.h"
#include "objstore/object/records/types.h"

namespace strata::bucket_config {

struct BucketRestrictions;

// Immutable. A document that does not parse (a newer release wrote it) counts as absent. The
// exception is default encryption, which must not fall back to plaintext: see
// unreadable_encryption.
struct ParsedSettings {
  std::optional<bucket_config::CorsConfiguration> cors;
  std::optional<bucket_config::LifecycleConfiguration> lifecycle;
  std::optional<bucket_config::DefaultEncryption> encryption;
  std::optional<bucket_config::WebsiteConfiguration> website;
  bool unreadable_encryption = false;
  std::shared_ptr<const BucketRestrictions> restrictions{};  // null: none
  std::optional<bucket_config::Logging> logging{};
};

// Thread rule: any thread.
class SettingsCache {
 public:
  // Never null. A bucket without any such setting costs no look-up.
  [[nodiscard]] std::shared_ptr<const ParsedSettings> of(const object::BucketInfo& bucket);

 private:
  struct Entry {
    std::weak_ptr<const object::BucketSettings> source;
    std::shared_ptr<const ParsedSettings> parsed;
  };
  static constexpr size_t kEntriesMax = 1000;  // when full, each insert evicts one entry

  const std::shared_ptr<const ParsedSettings> nothing_ = std::make_shared<ParsedSettings>();
  Mutex mutex_;
  std::map<std::string, Entry, std::less<>> by_bucket_ GUARDED_BY(mutex_);
};

}  // namespace strata::bucket_config
