// Converts between a blob's properties and HTTP headers.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

inline constexpr size_t kMetadataBytesMax = 8 * kKiB;

// nullopt if the header is absent. InvalidHeaderValue.
[[nodiscard]] Result<std::optional<uint64_t>> long_header(const http::Headers& headers,
                                                          std::string_view name);
// x-ms-range, else Range, else null.
[[nodiscard]] const std::string* range_header(const http::Headers& headers);

// x-ms-meta-*: names as the client spelled them. InvalidMetadata, MetadataTooLarge.
using Metadata = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] Result<Metadata> parse_metadata(const http::RequestHead& head);
// Data Lake properties may hold any bytes. This turns control characters, which clients reject in
// headers and XML, into spaces.
[[nodiscard]] std::string printable(std::string value);
void add_metadata(const Metadata& metadata, http::Headers& headers);

// Applies x-ms-blob-content-type and related headers. whole: absent properties are cleared (Set
// Blob Properties); otherwise Content-Type and the like are their fallbacks.
[[nodiscard]] Status apply_content_headers(const http::Headers& headers, bool whole,
                                           object::Attributes& attributes, BlobState& state);

// Parses x-ms-tags, which is encoded like a query string. Fails with InvalidTag.
[[nodiscard]] Result<object::Tags> parse_tags_header(const http::Headers& headers);

// x-ms-immutability-policy-until-date, -mode and x-ms-legal-hold.
[[nodiscard]] Status apply_protection_headers(const http::Headers& headers, object::Extras& extras);
void add_retention_headers(const object::Retention& retention, http::Headers& headers);

// Tiers are stored as S3 storage classes: "Cool" is "STANDARD_IA".
[[nodiscard]] Status apply_tier(std::string_view tier, io::WallTime now,
                                object::Attributes& attributes, BlobState& state);
[[nodiscard]] std::string_view tier_of(const object::ObjectInfo& info,
                                       const BlobState& state) noexcept;

// ETag and Last-Modified; x-ms-version-id where the container keeps versions.
void add_version_headers(const object::ObjectInfo& info, const BlobState& state,
                         http::Headers& headers);
// All response headers of Get Blob. range: the response carries only part of the blob.
void add_blob_headers(const object::ObjectInfo& info, const BlobState& state, io::WallTime now,
                      bool range, http::Headers& headers);

// The owner of a new version, in its stored form.
[[nodiscard]] std::string owner_of_new(const Call& call);
// The encryption that x-ms-encryption-* requests, or the container's default; nullopt: none.
[[nodiscard]] Result<std::optional<encryption::Choice>> encryption_of_new(const Call& call);

// The response to a request that modified a blob.
[[nodiscard]] Result<Response> changed_response(int status, const object::ObjectInfo& info);

// Converts a snapshot's id to "2026-12-24T10:00:00.1234567Z", and back.
[[nodiscard]] std::string snapshot_time(std::string_view version_id);
[[nodiscard]] std::optional<std::string> snapshot_of_time(std::string_view text);

// The version that a request names by "snapshot" or "versionid"; without either the current one.
// Fails if both are given or the snapshot is not a timestamp.
[[nodiscard]] Result<object::VersionName> named_version(const Call& call);

}  // namespace strata::azure
