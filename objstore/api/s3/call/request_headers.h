// Parses S3 request headers into objstore/object's types, and rejects unsupported ones.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/s3/call/checks.h"
#include "objstore/api/s3/request/operation.h"
#include "objstore/api/s3/request/parsed_request.h"
#include "objstore/object/ranges.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {

// kUnsupported/NotImplemented for an x-amz-* header that S3 defines but this server does not
// support. One of another operation is refused by strict checks, or if it binds writes. Other names
// are ignored. AccessDenied if x-amz-expected-bucket-owner differs from `owner`, which is empty if
// there is no bucket yet.
[[nodiscard]] Status check_supported(const http::Headers& headers, const OperationInfo& operation,
                                     std::string_view owner, Checks checks = Checks::kStrict);

// If-Match, If-None-Match, If-Modified-Since, If-Unmodified-Since of a read. Dates that do not
// parse count as absent (RFC 9110 section 13.1.3).
[[nodiscard]] Result<object::Conditions> read_conditions(const http::Headers& headers);
// An If-Modified-Since that lies in the future counts as absent, as on S3.
void ignore_future_date(object::Conditions& conditions, const io::Clock& clock);

// The conditions of a delete: If-Match, x-amz-if-match-last-modified-time, x-amz-if-match-size.
[[nodiscard]] Result<object::Conditions> removal_conditions(const http::Headers& headers);
// The conditions of a write: as on S3, If-Match with an ETag and If-None-Match with "*". Others are
// NotImplemented.
[[nodiscard]] Result<object::Conditions> write_conditions(const http::Headers& headers);
// NotImplemented for write and delete conditions that this server supports but AWS does not.
[[nodiscard]] Status check_conditions_of_aws(const http::Headers& headers, std::string_view method);

// Parses the timestamp of a condition, from a header or from XML.
[[nodiscard]] Result<object::WallTime> parse_condition_time(std::string_view text);
// x-amz-copy-source-if-*.
[[nodiscard]] Result<object::Conditions> copy_source_conditions(const http::Headers& headers);

// The header Range.
using object::parse_range;

// The metadata stored with an object. InvalidStorageClass for a class that S3 does not have.
[[nodiscard]] Result<object::Attributes> parse_attributes(const http::Headers& headers);

// Content-Encoding without aws-chunked, which is about the transfer, not the object.
[[nodiscard]] std::string strip_aws_chunked(std::string_view content_encoding);

// partNumber, 1 to 10,000. kInvalidArgument for anything else.
[[nodiscard]] Result<uint32_t> part_number_parameter(const Query& query);

// A number from the query between 0 and INT_MAX, clamped to `highest`; `otherwise` if absent or
// empty. kInvalidArgument for anything else.
[[nodiscard]] Result<uint64_t> number_parameter(const Query& query, std::string_view name,
                                                uint64_t otherwise, uint64_t highest);

}  // namespace strata::s3
