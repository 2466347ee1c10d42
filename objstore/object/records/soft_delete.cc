// Parses and writes the soft delete document.
#include "objstore/object/records/soft_delete.h"

#include <fmt/format.h>

#include "common/base/parse.h"

namespace strata::object {

std::chrono::seconds soft_delete_of(const BucketSettings& settings) noexcept {
  const std::string* const document = settings.find(BucketSetting::kSoftDelete);
  if (document == nullptr) return {};
  const auto longest = static_cast<uint64_t>(kSoftDeleteMax.count());
  const uint64_t seconds = std::min(parse_u64(*document).value_or(longest), longest);
  return std::chrono::seconds(static_cast<int64_t>(seconds));
}

Status set_soft_delete(BucketSettings& settings, std::chrono::seconds keep) {
  if (keep.count() < 0 || keep > kSoftDeleteMax) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("what is removed can be kept for at most {} seconds", kSoftDeleteMax.count()));
  }
  // The document is never removed: it shows that the bucket may have versions to purge.
  if (keep.count() > 0 || settings.find(BucketSetting::kSoftDelete) != nullptr) {
    settings.set(BucketSetting::kSoftDelete, std::to_string(keep.count()));
  }
  return {};
}

}  // namespace strata::object
