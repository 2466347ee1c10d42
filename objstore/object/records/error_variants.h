// The variants of the object store's errors.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::object::variant {

inline constexpr std::string_view kPartsNotAscending = "parts_not_ascending";
inline constexpr std::string_view kBadUploadMarker = "bad_upload_marker";
inline constexpr std::string_view kProtectedByObjectLock = "protected_by_object_lock";
inline constexpr std::string_view kBadTagKeyCharacter = "bad_tag_key_character";
inline constexpr std::string_view kBadTagValueCharacter = "bad_tag_value_character";
inline constexpr std::string_view kDuplicateTag = "duplicate_tag";
inline constexpr std::string_view kReservedBucketTag = "reserved_bucket_tag";
inline constexpr std::string_view kReservedObjectTag = "reserved_object_tag";
// The condition that failed is on the source of a copy.
inline constexpr std::string_view kSourceCondition = "source_condition";

}  // namespace strata::object::variant
