// Helpers for building S3 responses: XML documents, ETags and checksums.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/codec/xml.h"
#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/gateway/response.h"
#include "common/net/http/message.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {

using gateway::empty_response;
using gateway::Response;
using gateway::ResponseTask;

inline constexpr std::string_view kXmlNamespace = "http://s3.amazonaws.com/doc/2006-03-01/";

[[nodiscard]] Response xml_response(int status, std::string document);
// A document with S3's namespace on its root.
[[nodiscard]] codec::XmlWriter s3_document(std::string_view root);

[[nodiscard]] std::string bucket_arn(std::string_view name);

// A new value for x-amz-id-2.
[[nodiscard]] std::string random_host_id(RandomSource& random);

// Formats a time for listings and copies, in whole seconds so that it equals Last-Modified.
[[nodiscard]] std::string listed_time(object::WallTime time);

// "\"etag\"".
[[nodiscard]] std::string quoted_etag(std::string_view etag);
[[nodiscard]] std::string unquoted(std::string_view etag);

// Adds an object's content type, encoding, caching and metadata headers.
void add_content_headers(http::Headers& headers, const object::Attributes& attributes);

// x-amz-checksum-* and x-amz-checksum-type.
void add_checksum_headers(http::Headers& headers,
                          const std::vector<object::StoredChecksum>& stored);
// The checksum of one part, with the type that the whole object's checksums have.
void add_part_checksum_headers(http::Headers& headers, const object::StoredChecksum& part,
                               const std::vector<object::StoredChecksum>& whole);
// checksum_type() is S3's name for a composite or full-object checksum. write_checksum_kinds()
// writes the ChecksumAlgorithm and ChecksumType elements of listings.
[[nodiscard]] std::string_view checksum_type(bool composite) noexcept;
void write_checksum_kinds(codec::XmlWriter& xml, const std::vector<object::StoredChecksum>& stored);
// ChecksumCRC32 and so on, and ChecksumType where `with_type`.
void write_checksums(codec::XmlWriter& xml, const std::vector<object::StoredChecksum>& stored,
                     bool with_type);

}  // namespace strata::s3
