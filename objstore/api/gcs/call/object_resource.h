// Renders and parses the object resource of the JSON API.
//
// Source: JSON API reference, "Objects". Pure functions, safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/records/retention_policy.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// See object_context_of() in objstore/api/gcs/call/object_response.h.
struct ObjectJsonContext {
  std::string address;  // of this server, see address_of_request
  std::string bucket;
  object::RetentionPolicy retention{};        // the bucket's
  bool full = false;                          // with its access control list
  std::optional<object::WallTime> deleted{};  // when a version that is not current was replaced
  bool keyed = true;  // false: omit the checksums of an object with a customer key
};

[[nodiscard]] std::string object_json(const object::ObjectInfo& info,
                                      const ObjectJsonContext& context);

// Google's checksums of the whole object, in base64; empty where it has none.
[[nodiscard]] std::string crc32c_of(const object::ObjectInfo& info);
[[nodiscard]] std::string md5_of(const object::ObjectInfo& info);

// Applies an object resource. kPatch: omitted members stay, `null` removes. kWhole: omitted members
// are removed. Read-only members are ignored, as on Google; unsupported features are an error.
enum class UpdateMode { kPatch, kWhole };
[[nodiscard]] Status apply_object_json(const Json& document, UpdateMode update_mode,
                                       object::Attributes& attributes, object::Extras& extras);

// Whether the body of a copy request sets more than the destination's identity.
[[nodiscard]] bool describes_object(const Json& document);
// A KMS key's name without the version that responses append.
[[nodiscard]] std::string_view unversioned_key(std::string_view name) noexcept;
// Empty where the object is not encrypted by a KMS key.
[[nodiscard]] std::string kms_key_in(const object::Extras& extras);

inline constexpr size_t kCrc32cBytes = 4;
inline constexpr size_t kMd5Bytes = 16;
// The raw checksum in that member; empty if absent, `invalid` if malformed.
[[nodiscard]] Result<std::string> checksum_in(const Json& document, std::string_view name,
                                              size_t bytes);
// Decodes a base64 checksum. `invalid` unless it is `bytes` long.
[[nodiscard]] Result<std::string> checksum_from_text(std::string_view text, size_t bytes,
                                                     std::string_view what);

// Any text but the empty one is a name, even if no HTTP header could carry it.
[[nodiscard]] Status check_metadata_name(std::string_view name);

}  // namespace strata::gcs
