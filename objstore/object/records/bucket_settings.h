// BucketSettings: a bucket's configuration documents, one per kind. This library stores them as
// opaque text in the bucket's record; their users parse them.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::object {

struct BucketInfo;

// Numbers on disk: never reused, never changed.
enum class BucketSetting : uint8_t {
  kVersioning = 1,
  kObjectLock = 2,
  kTagging = 3,
  kPolicy = 4,
  kAcl = 5,
  kOwnership = 6,
  kPublicAccessBlock = 7,
  kCors = 8,
  kLifecycle = 9,
  kWebsite = 10,
  kEncryption = 11,
  kGoogle = 12,  // GCS-specific bucket settings
  kSoftDelete = 13,
  kRetentionPolicy = 14,
  kLifecycleConditions = 15,  // GCS rules that S3's schema cannot express
  kAzure = 16,                // Azure-specific container settings
  kInert = 17,                // S3's inventories, and its configurations without effect
  kAbac = 18,                 // present while policies can see the bucket's tags
  kSubscriptions = 19,        // event subscriptions: see event.h
  kReplication = 20,
  kLogging = 21,
  kRequesterPays = 22,  // present while requesters pay
  kTreeIntent = 23,     // present while a directory is moved or removed: see tree_intent.h
};
inline constexpr size_t kBucketSettingsMax = 23;
// Size limit per document. S3's largest is a lifecycle configuration of 1,000 rules.
inline constexpr size_t kBucketSettingBytesMax = 320 * kKiB;

// The kind's display name, such as "versioning".
[[nodiscard]] std::string_view bucket_setting_name(BucketSetting kind) noexcept;

// A value; once it is part of a BucketInfo it is shared and does not change. Thread rule: plain
// data.
class BucketSettings {
 public:
  // Null if it was never set, or removed.
  [[nodiscard]] const std::string* find(BucketSetting kind) const noexcept {
    const std::optional<std::string>& slot = documents_[index(kind)];
    return slot ? &*slot : nullptr;
  }
  // nullopt removes it. The document has at most kBucketSettingBytesMax (CHECK).
  void set(BucketSetting kind, std::optional<std::string> document);
  [[nodiscard]] size_t count() const noexcept;
  friend bool operator==(const BucketSettings&, const BucketSettings&) = default;

 private:
  static constexpr size_t index(BucketSetting kind) noexcept {
    return static_cast<size_t>(kind) - 1;
  }
  std::array<std::optional<std::string>, kBucketSettingsMax> documents_;
};

// A precondition on the bucket, evaluated while its settings are locked. An error cancels the
// change.
using BucketCheck = std::function<Status(const BucketInfo&)>;

}  // namespace strata::object
