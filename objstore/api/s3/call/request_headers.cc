// Parses conditional headers, object metadata and numeric parameters.
#include "objstore/api/s3/call/request_headers.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/codec/encoded_word.h"
#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/request/amz_headers.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

namespace {

constexpr std::string_view kAmz = "x-amz-";
constexpr std::string_view kMeta = "x-amz-meta-";

constexpr std::string_view kStorageClasses[] = {
    "STANDARD", "REDUCED_REDUNDANCY", "STANDARD_IA",  "ONEZONE_IA",
    "GLACIER",  "GLACIER_IR",         "DEEP_ARCHIVE", "INTELLIGENT_TIERING",
};

// Only metadata and list headers may repeat. For any other header, one value would be ignored.
Status check_comes_once(const http::Headers& headers, const std::string& name) {
  if (name.starts_with(kMeta) || name == "x-amz-object-attributes" || headers.count(name) == 1) {
    return {};
  }
  return invalid_argument("The header " + name + " comes more than once.");
}

Status check_expected_owner(std::string_view expected, std::string_view owner) {
  if (expected == owner) return {};
  constexpr size_t kAccountDigits = 12;
  if (expected.size() != kAccountDigits || !parse_u64(expected)) {
    return Error(Code::kInvalidArgument, code::kInvalidExpectedOwner,
                 "The value of the expected bucket owner parameter must be an AWS Account ID... [" +
                     std::string(expected) + "]");
  }
  return Error(Code::kPermissionDenied, code::kAccessDenied,
               "The bucket is owned by another account than the one you expected.")
      .with(error_value::kVariant, variant::kUnexpectedOwner);
}

// Validates an object's website redirect location.
Status check_redirect(std::string_view location) {
  if (location.starts_with('/') || location.starts_with("http://") ||
      location.starts_with("https://")) {
    return {};
  }
  return Error(Code::kInvalidArgument, code::kInvalidRedirect,
               "The website redirect location must have a prefix of 'http://' or 'https://' or "
               "'/'.");
}

// A list may come in several lines (RFC 9110 section 5.3).
std::optional<std::string> list_header(const http::Headers& headers, std::string_view name) {
  std::optional<std::string> list;
  for (const auto& [other, value] : headers.all()) {
    if (other != name || list == value) continue;  // a line that is sent twice counts once
    if (list) {
      list->append(",").append(value);
    } else {
      list = value;
    }
  }
  return list;
}

Result<std::optional<std::string>> etag_condition(const http::Headers& headers,
                                                  std::string_view name) {
  std::optional<std::string> value = list_header(headers, name);
  if (!value) return value;
  if (value->size() > kConditionBytesMax || value->empty()) {
    return invalid_argument("The value of " + std::string(name) + " is empty or too long.");
  }
  // S3 also accepts an ETag that lacks its opening quote.
  if (value->find('"') == value->size() - 1) return std::optional<std::string>('"' + *value);
  return value;
}

std::optional<object::WallTime> date_condition(const http::Headers& headers,
                                               std::string_view name) {
  const std::string* value = headers.find(name);
  if (value == nullptr) return std::nullopt;
  return codec::parse_http_date(*value);
}

// What the four conditions are called, for the object itself and for the source of a copy.
struct ConditionNames {
  std::string_view if_match;
  std::string_view if_none_match;
  std::string_view if_modified_since;
  std::string_view if_unmodified_since;
};
constexpr ConditionNames kOfObject = {"if-match", "if-none-match", "if-modified-since",
                                      "if-unmodified-since"};
constexpr ConditionNames kOfCopySource = {
    "x-amz-copy-source-if-match", "x-amz-copy-source-if-none-match",
    "x-amz-copy-source-if-modified-since", "x-amz-copy-source-if-unmodified-since"};

Result<object::Conditions> conditions_with(const http::Headers& headers,
                                           const ConditionNames& names) {
  object::Conditions conditions;
  TRY_ASSIGN(conditions.if_match, etag_condition(headers, names.if_match));
  TRY_ASSIGN(conditions.if_none_match, etag_condition(headers, names.if_none_match));
  conditions.if_modified_since = date_condition(headers, names.if_modified_since);
  conditions.if_unmodified_since = date_condition(headers, names.if_unmodified_since);
  return conditions;
}

}  // namespace

Status check_supported(const http::Headers& headers, const OperationInfo& operation,
                       std::string_view owner, Checks checks) {
  for (const auto& [name, value] : headers.all()) {
    if (!name.starts_with(kAmz)) continue;
    const AmzHeader* const header = find_amz_header(name);
    if (header == nullptr) continue;
    TRY(check_comes_once(headers, name));
    // The source's expected owner is checked once its bucket is known (permission.h).
    if (name == "x-amz-expected-bucket-owner" && !owner.empty()) {
      TRY(check_expected_owner(value, owner));
      continue;
    }
    if (header->use == HeaderUse::kRefused) return not_implemented(name);
    if (header->is_for(operation.name)) continue;
    if (checks == Checks::kStrict || (header->binds_writes && !operation.is_read_only())) {
      return not_implemented(name);
    }
  }
  return {};
}

Result<object::Conditions> read_conditions(const http::Headers& headers) {
  return conditions_with(headers, kOfObject);
}

void ignore_future_date(object::Conditions& conditions, const io::Clock& clock) {
  if (conditions.if_modified_since && *conditions.if_modified_since > clock.wall_now()) {
    conditions.if_modified_since.reset();
  }
}

Result<object::Conditions> copy_source_conditions(const http::Headers& headers) {
  return conditions_with(headers, kOfCopySource);
}

Result<object::Conditions> write_conditions(const http::Headers& headers) {
  TRY_ASSIGN(object::Conditions conditions, conditions_with(headers, kOfObject));
  if (headers.find("if-modified-since") != nullptr ||
      headers.find("if-unmodified-since") != nullptr) {
    return not_implemented("If-Modified-Since or If-Unmodified-Since on a write");
  }
  if (conditions.if_none_match && *conditions.if_none_match != "*") {
    return not_implemented("If-None-Match with another value than * on a write")
        .with(error_value::kVariant, variant::kIfNoneMatchEtag);
  }
  if (conditions.if_match && conditions.if_none_match) {
    return not_implemented("If-Match together with If-None-Match on a write")
        .with(error_value::kVariant, variant::kBothEtagConditions);
  }
  return conditions;
}

Result<object::Conditions> removal_conditions(const http::Headers& headers) {
  if (headers.find("if-none-match") != nullptr) {
    return not_implemented("If-None-Match on a removal");
  }
  TRY_ASSIGN(object::Conditions conditions, write_conditions(headers));
  const std::string* modified = headers.find("x-amz-if-match-last-modified-time");
  if (modified != nullptr) {
    TRY_ASSIGN(conditions.if_match_modified, parse_condition_time(*modified));
  }
  const std::string* size = headers.find("x-amz-if-match-size");
  if (size != nullptr) {
    conditions.if_match_size_bytes = parse_u64(trim(*size));
    if (!conditions.if_match_size_bytes) {
      return invalid_argument("x-amz-if-match-size must be a number.");
    }
  }
  return conditions;
}

Status check_conditions_of_aws(const http::Headers& headers, std::string_view method) {
  if ((method == "PUT" || method == "POST") && headers.get("if-match") == "*") {
    return not_implemented("If-Match with * on a write")
        .with(error_value::kVariant, variant::kIfMatchAny);
  }
  for (const std::string_view name : {"x-amz-if-match-size", "x-amz-if-match-last-modified-time"}) {
    if (headers.find(name) != nullptr) return not_implemented(name);
  }
  return {};
}

Result<object::WallTime> parse_condition_time(std::string_view text) {
  text = trim(text);
  auto time = codec::parse_http_date(text);
  if (!time) time = codec::parse_iso8601(text);
  if (time) return *time;
  return invalid_argument(
      "The last modified time of a condition must be an HTTP date or an ISO 8601 time.");
}

std::string strip_aws_chunked(std::string_view content_encoding) {
  std::string kept;
  while (!content_encoding.empty()) {
    const std::string_view coding = take_until(content_encoding, ',');
    if (trim(coding).empty() || ascii_iequals(trim(coding), "aws-chunked")) continue;
    // Keep the original spacing between the remaining codings.
    if (!kept.empty()) kept += ',';
    kept += kept.empty() ? trim(coding) : coding;
  }
  return kept;
}

Result<object::Attributes> parse_attributes(const http::Headers& headers) {
  object::Attributes attributes;
  attributes.content_type = headers.get("content-type");
  attributes.content_encoding =
      strip_aws_chunked(list_header(headers, "content-encoding").value_or(""));
  attributes.content_language = list_header(headers, "content-language").value_or("");
  attributes.content_disposition = headers.get("content-disposition");
  attributes.cache_control = list_header(headers, "cache-control").value_or("");
  attributes.expires = headers.get("expires");
  if (const std::string* redirect = headers.find("x-amz-website-redirect-location")) {
    TRY(check_redirect(*redirect));
    attributes.website_redirect_location = *redirect;
  }
  const std::string* storage_class = headers.find("x-amz-storage-class");
  if (storage_class != nullptr) {
    if (!is_one_of(*storage_class, kStorageClasses)) {
      return Error(Code::kInvalidArgument, code::kInvalidStorageClass,
                   "The storage class you specified is not valid");
    }
    if (*storage_class != "STANDARD") attributes.storage_class = *storage_class;
  }
  auto& metadata = attributes.user_metadata;
  for (const auto& [name, value] : headers.all()) {
    if (!name.starts_with(kMeta)) continue;
    metadata.emplace_back(name.substr(kMeta.size()), codec::without_needless_encoding(value));
  }
  std::stable_sort(metadata.begin(), metadata.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  // Join the values of repeated names, as in RFC 9110 section 5.3.
  for (size_t i = 1; i < metadata.size();) {
    if (metadata[i].first != metadata[i - 1].first) {
      ++i;
      continue;
    }
    metadata[i - 1].second += "," + metadata[i].second;
    metadata.erase(metadata.begin() + static_cast<ptrdiff_t>(i));
  }
  size_t bytes = 0;
  for (const auto& [name, value] : metadata) bytes += name.size() + value.size();
  if (bytes > kMetadataBytesMax) {
    TRY(moto_mode::waive(Error(Code::kTooLarge, object::reason::kMetadataTooLarge,
                               "Your metadata headers exceed the maximum allowed metadata size"),
                         "more than 2 KiB of user metadata"));
  }
  return attributes;
}

Result<uint32_t> part_number_parameter(const Query& query) {
  const auto number = parse_u64(query.get("partNumber"));
  if (!number || *number == 0 || *number > object::kPartNumberMax) {
    return invalid_argument("Part number must be an integer between 1 and 10000, inclusive")
        .with(error_value::kParameter, "partNumber");
  }
  return static_cast<uint32_t>(*number);
}

Result<uint64_t> number_parameter(const Query& query, std::string_view name, uint64_t otherwise,
                                  uint64_t highest) {
  const std::string* text = query.find(name);
  if (text == nullptr || text->empty()) return otherwise;
  const auto number = parse_u64(*text);
  if (!number || *number > static_cast<uint64_t>(std::numeric_limits<int32_t>::max())) {
    return invalid_argument("Argument " + std::string(name) +
                            " must be an integer between 0 and 2147483647.")
        .with(error_value::kParameter, name);
  }
  return std::min(*number, highest);
}

}  // namespace strata::s3
