// The names of the bucket setting kinds, and BucketSettings' accessors.
#include "objstore/object/records/bucket_settings.h"

#include <algorithm>

#include "common/base/check.h"

namespace strata::object {

std::string_view bucket_setting_name(BucketSetting kind) noexcept {
  static constexpr std::string_view kNames[] = {"versioning",
                                                "object_lock",
                                                "tagging",
                                                "policy",
                                                "acl",
                                                "ownership",
                                                "public_access_block",
                                                "cors",
                                                "lifecycle",
                                                "website",
                                                "encryption",
                                                "google",
                                                "soft_delete",
                                                "retention_policy",
                                                "lifecycle_conditions",
                                                "azure",
                                                "inert",
                                                "abac",
                                                "subscriptions",
                                                "replication",
                                                "logging",
                                                "requester_pays",
                                                "tree_intent"};
  static_assert(std::size(kNames) == kBucketSettingsMax);
  const size_t index = static_cast<size_t>(kind) - 1;
  return index < kBucketSettingsMax ? kNames[index] : "unknown";
}

void BucketSettings::set(BucketSetting kind, std::optional<std::string> document) {
  CHECK(!document || document->size() <= kBucketSettingBytesMax);
  documents_[index(kind)] = std::move(document);
}

size_t BucketSettings::count() const noexcept {
  return static_cast<size_t>(
      std::ranges::count_if(documents_, [](const auto& document) { return document.has_value(); }));
}

}  // namespace strata::object
