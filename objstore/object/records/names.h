// Validates bucket names, object keys and object attributes.
#pragma once

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

// Whether one of the clouds would take the name. Google's form is the widest: 3 to 222 characters
// of a-z 0-9 . _ -, at most 63 between two dots, no address. No name begins with an underscore,
// which leaves paths such as /_strata to the server. Once moto mode was lenient, moto's names pass.
[[nodiscard]] Status check_bucket_name(std::string_view name);
// Whether AWS would create it: also at most 63 characters, no underscore, no reserved affix.
[[nodiscard]] Status check_s3_bucket_name(std::string_view name);
// The same, but a name that moto takes goes through moto_mode::waive().
[[nodiscard]] Status check_or_waive_s3_bucket_name(std::string_view name);
// 1 to kKeyBytesMax bytes of UTF-8 without NUL.
[[nodiscard]] Status check_key(std::string_view key);

// Size limit of one attribute, such as Content-Type. All of them are stored in one record.
inline constexpr size_t kAttributeBytesMax = 8 * kKiB;
inline constexpr size_t kUserMetadataEntriesMax = kUserMetadataBytesMax;  // at least 1 byte each
inline constexpr size_t kRegionBytesMax = 64;
inline constexpr size_t kAccountBytesMax = 12;

// kTooLarge/metadata_too_large past kUserMetadataBytesMax of names and values together;
// kInvalidArgument for an attribute past kAttributeBytesMax or a nameless entry.
[[nodiscard]] Status check_attributes(const Attributes& attributes);

// Validates both the bucket name and the key.
[[nodiscard]] Status check_names(std::string_view bucket, std::string_view key);

}  // namespace strata::object
