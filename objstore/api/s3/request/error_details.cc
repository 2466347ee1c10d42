// The table that maps the reasons and values of errors to AWS's messages and elements.
#include "objstore/api/s3/request/error_details.h"

#include <algorithm>
#include <string>

#include "common/auth/sigv4/authorization.h"
#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/form_upload/reasons.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/object/bucket_config/error_variants.h"
#include "objstore/object/encryption/envelope.h"
#include "objstore/object/records/error_variants.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {
namespace {

// An element of the error document, and where its text comes from.
struct ElementRule {
  enum class From { kError, kHeader, kQuery, kLiteral };
  std::string_view name{};
  std::string_view source{};  // the name of a value, header or parameter, or the text itself
  From from = From::kError;
};

constexpr ElementRule header_element(std::string_view name, std::string_view header) {
  return {name, header, ElementRule::From::kHeader};
}

constexpr ElementRule literal_element(std::string_view name, std::string_view text) {
  return {name, text, ElementRule::From::kLiteral};
}

// Fits an error of this kind that has all the values that the elements name.
struct WordingRule {
  std::string_view kind;      // a variant or a reason
  std::string_view sentence;  // AWS's message; empty: ours
  ElementRule elements[4]{};
};

constexpr ElementRule kUploadIdElement{"UploadId", "uploadId", ElementRule::From::kQuery};
constexpr ElementRule kTagKeyElement{"TagKey", error_value::kTagKey};
constexpr std::string_view kUploadTooSmall =
    "Your proposed upload is smaller than the minimum allowed size";
constexpr std::string_view kNotImplementedHeader =
    "A header you provided implies functionality that is not implemented";

// The first row that fits counts. An error that only names an argument needs no row.
constexpr WordingRule kWordings[] = {
    // Buckets, keys and versions.
    {object::reason::kInvalidBucketName, "The specified bucket is not valid."},
    {object::reason::kBucketExists,
     "Your previous request to create the named bucket succeeded and you already own it."},
    {variant::kMissingNamespace, "", {literal_element("Header", "x-amz-bucket-namespace")}},
    {code::kInvalidLocation, "", {{"LocationConstraint", error_value::kValue}}},
    {object::reason::kKeyTooLong,
     "Your key is too long",
     {{"Size", error_value::kSizeBytes}, {"MaxSizeAllowed", error_value::kLimitBytes}}},
    {object::reason::kIsDeleteMarker, "The specified method is not allowed against this resource."},
    {object::reason::kInvalidPartNumber,
     "The requested partnumber is not satisfiable",
     {{"PartNumberRequested", error_value::kStated}, {"ActualPartCount", error_value::kActual}}},
    {object::reason::kCopyToItself,
     "This copy request is illegal because it is trying to copy an object to itself without "
     "changing the object's metadata, storage class, website redirect location or encryption "
     "attributes."},
    {code::kInvalidStorageClass,
     "",
     {header_element("StorageClassRequested", "x-amz-storage-class")}},
    {code::kInvalidLogTarget, "", {{"TargetBucket", error_value::kValue}}},
    {code::kCrossLocationLogging,
     "",
     {{"SourceBucketLocation", error_value::kActual},
      {"TargetBucketLocation", error_value::kStated}}},
    {code::kCrossLocationLogging, "", {{"TargetBucketLocation", error_value::kStated}}},
    // Uploads and checksums.
    {object::variant::kBadUploadMarker, "Invalid uploadId marker"},
    {object::variant::kPartsNotAscending,
     "The list of parts was not in ascending order. Parts must be ordered by part number.",
     {kUploadIdElement}},
    {object::reason::kEntityTooSmall,
     kUploadTooSmall,
     {{"PartNumber", error_value::kPartNumber},
      {"ProposedSize", error_value::kSizeBytes},
      {"MinSizeAllowed", error_value::kLimitBytes},
      {"ETag", error_value::kEtag}}},
    {object::reason::kInvalidPart,
     "One or more of the specified parts could not be found.  The part may not have been uploaded, "
     "or the specified entity tag may not match the part's entity tag.",
     {kUploadIdElement, {"PartNumber", error_value::kPartNumber}, {"ETag", error_value::kEtag}}},
    {object::reason::kInvalidCopyRange,
     "",
     {literal_element("ArgumentName", "x-amz-copy-source-range"),
      header_element("ArgumentValue", "x-amz-copy-source-range")}},
    {code::kInvalidDigest, "", {header_element("Content-MD5", "content-md5")}},
    {code::kBadDigest,
     "",
     {{"ExpectedDigest", error_value::kStated}, {"CalculatedDigest", error_value::kActual}}},
    {code::kContentSha256Mismatch,
     "",
     {header_element("ClientComputedContentSHA256", "x-amz-content-sha256"),
      {"S3ComputedContentSHA256", error_value::kActual}}},
    {code::kEntityTooLarge,
     "Your proposed upload exceeds the maximum allowed size",
     {{"ProposedSize", error_value::kSizeBytes}, {"MaxSizeAllowed", error_value::kLimitBytes}}},
    {form_upload::reason::kFileTooSmall,
     kUploadTooSmall,
     {{"ProposedSize", error_value::kSizeBytes}, {"MinSizeAllowed", error_value::kLimitBytes}}},
    // Conditions.
    {object::reason::kConditionalConflict,
     "The conditional request cannot succeed due to a conflicting operation against this "
     "resource."},
    {variant::kIfNoneMatchEtag,
     kNotImplementedHeader,
     {literal_element("Header", "If-None-Match"),
      literal_element("additionalMessage",
                      "We don't accept the provided value of If-None-Match header for this API")}},
    {variant::kIfMatchAny,
     kNotImplementedHeader,
     {literal_element("Header", "If-Match"),
      literal_element("additionalMessage",
                      "We don't accept the provided value of If-Match header for this API")}},
    {variant::kBothEtagConditions,
     kNotImplementedHeader,
     {literal_element("Header", "If-Match,If-None-Match"),
      literal_element("additionalMessage",
                      "Multiple conditional request headers present in the request")}},
    // Tags.
    {object::variant::kBadTagKeyCharacter,
     "The TagKey you have provided is invalid",
     {kTagKeyElement}},
    {object::variant::kBadTagValueCharacter,
     "The TagValue you have provided is invalid",
     {kTagKeyElement, {"TagValue", error_value::kValue}}},
    {object::variant::kDuplicateTag,
     "Cannot provide multiple Tags with the same key",
     {kTagKeyElement}},
    {object::variant::kReservedBucketTag,
     "System tags cannot be added/updated by requester",
     {kTagKeyElement}},
    {object::variant::kReservedObjectTag,
     "Your TagKey cannot be prefixed with aws:",
     {kTagKeyElement}},
    // Access and encryption.
    {object::variant::kProtectedByObjectLock,
     "Access Denied because object protected by object lock."},
    {variant::kMissingAcl, "", {literal_element("MissingHeaderName", "x-amz-acl")}},
    {encryption::kWrongKeyReason,
     "Requests specifying Server Side Encryption with Customer provided keys must provide the "
     "correct secret key."},
    // Configurations.
    {bucket_config::variant::kDateNotMidnight, "'Date' must be at midnight GMT"},
    {bucket_config::variant::kBadIndexSuffix, "The IndexDocument Suffix is not well formed"},
    {variant::kBadDestination,
     "",
     {{"ArgumentName1", destination_value::kFirstArn},
      {"ArgumentValue1", destination_value::kFirstProblem},
      {"ArgumentName2", destination_value::kSecondArn},
      {"ArgumentValue2", destination_value::kSecondProblem}}},
    {variant::kBadDestination,
     "",
     {{"ArgumentName1", destination_value::kFirstArn},
      {"ArgumentValue1", destination_value::kFirstProblem}}},
    // Signatures.
    {sigv4::kReasonHeadersNotSigned,
     "There were headers present in the request which were not signed",
     {{"HeadersNotSigned", error_value::kValue}}},
    {sigv4::kReasonTimeSkewed,
     "The difference between the request time and the current time is too large.",
     {header_element("RequestTime", "x-amz-date")}},
};
static_assert(form_upload::reason::kFileTooLarge == code::kEntityTooLarge, "they share a row");

// For the conditions that only directory buckets have.
constexpr WordingRule kDirectoryCondition{
    code::kNotImplemented, kNotImplementedHeader, {{"Header", error_value::kFeature}}};

// The errors that name their bucket.
constexpr std::string_view kCodesOfBuckets[] = {
    "BucketAlreadyExists",
    "BucketAlreadyOwnedByYou",
    "BucketNotEmpty",
    "InvalidBucketName",
    "NoSuchBucketPolicy",
    "NoSuchCORSConfiguration",
    "NoSuchLifecycleConfiguration",
    "NoSuchPublicAccessBlockConfiguration",
    "NoSuchTagSet",
    "NoSuchWebsiteConfiguration",
    "ObjectLockConfigurationNotFoundError",
    "OwnershipControlsNotFoundError",
    "ReplicationConfigurationNotFoundError",
    "ServerSideEncryptionConfigurationNotFoundError",
};

const WordingRule* wording_of(const Error& error) {
  const std::string* const feature = error.find(error_value::kFeature);
  if (feature != nullptr &&
      is_one_of(*feature, {"x-amz-if-match-size", "x-amz-if-match-last-modified-time"})) {
    return &kDirectoryCondition;
  }
  const auto lacks_value = [&error](const ElementRule& element) {
    return !element.name.empty() && element.from == ElementRule::From::kError &&
           error.find(element.source) == nullptr;
  };
  const std::string_view its_variant = variant_of(error);
  for (const WordingRule& row : kWordings) {
    if (row.kind != its_variant && row.kind != error.reason) continue;
    if (std::ranges::none_of(row.elements, lacks_value)) return &row;
  }
  return nullptr;
}

std::string_view text_of_element(const ElementRule& element, const Error& error,
                                 const ParsedRequest& request) {
  switch (element.from) {
    case ElementRule::From::kError:
      return *error.find(element.source);
    case ElementRule::From::kHeader:
      return request.headers().get(element.source);
    case ElementRule::From::kQuery:
      return request.query().get(element.source);
    case ElementRule::From::kLiteral:
      break;
  }
  return element.source;
}

void add_wrong_argument(const Error& error, const ParsedRequest& request, ErrorDetails& details) {
  if (const std::string* const header = error.find(error_value::kHeader)) {
    details.emplace_back("ArgumentName", *header);
    details.emplace_back("ArgumentValue", request.headers().get(*header));
  } else if (const std::string* const parameter = error.find(error_value::kParameter)) {
    details.emplace_back("ArgumentName", *parameter);
    details.emplace_back("ArgumentValue", request.query().get(*parameter));
  } else if (const std::string* const argument = error.find(error_value::kArgument)) {
    details.emplace_back("ArgumentName", *argument);
    const std::string* const value = error.find(error_value::kValue);
    if (value != nullptr) details.emplace_back("ArgumentValue", *value);
  }
}

void add_failed_condition(const Error& error, ErrorDetails& details) {
  const std::string* const condition = error.find(error_value::kCondition);
  if (condition == nullptr) return;
  const bool of_source = variant_of(error) == object::variant::kSourceCondition;
  details.emplace_back("Condition", (of_source ? "x-amz-copy-source-" : "") + *condition);
}

void add_refused_preflight(const Error& error, const ParsedRequest& request,
                           ErrorDetails& details) {
  std::string_view method = request.headers().get("access-control-request-method");
  if (method.empty()) method = request.head().method;
  details.emplace_back("Method", method);
  const bool of_object = !request.key().empty() && variant_of(error) == variant::kNoCorsRuleFits;
  details.emplace_back("ResourceType", of_object ? "OBJECT" : "BUCKET");
}

std::string whole_seconds_text(io::WallTime time) {
  std::string text = codec::format_iso8601(time);
  return text.erase(text.find('.'), sizeof(".000") - 1);
}

void add_expiry(const Query& query, io::WallTime now, ErrorDetails& details) {
  const auto signed_at = codec::parse_iso8601_basic(query.get("X-Amz-Date"));
  const auto seconds = parse_u64(query.get(signed_at ? "X-Amz-Expires" : "Expires"));
  if (!seconds) return;  // a form
  if (signed_at) details.emplace_back("X-Amz-Expires", std::to_string(*seconds));
  // Cannot overflow: the expiry time is in the past.
  const io::WallTime end = signed_at.value_or(io::WallTime()) + std::chrono::seconds(*seconds);
  details.emplace_back("Expires", whole_seconds_text(end));
  details.emplace_back("ServerTime", whole_seconds_text(now));
}

void add_details_of_code(const Error& error, std::string_view code, const ParsedRequest& request,
                         ErrorDetails& details) {
  if (is_one_of(code, kCodesOfBuckets)) {
    details.emplace_back("BucketName", request.bucket());
  } else if (code == "NoSuchUpload") {
    details.emplace_back("UploadId", request.query().get("uploadId"));
  } else if (code == "NoSuchVersion" && request.query().has("versionId")) {
    details.emplace_back("Key", request.key());
    details.emplace_back("VersionId", request.query().get("versionId"));
  } else if (code == "PreconditionFailed") {
    add_failed_condition(error, details);
  } else if (code == code::kAccessForbidden) {
    add_refused_preflight(error, request, details);
  } else if (code == "ConditionalRequestConflict") {
    const bool match = request.headers().find("if-match") != nullptr;
    details.emplace_back("Condition", match ? "If-Match" : "If-None-Match");
    details.emplace_back("Key", request.key());
  } else if (code == code::kMethodNotAllowed) {
    const bool marker = error.reason == object::reason::kIsDeleteMarker;
    details.emplace_back("Method", request.head().method);
    details.emplace_back("ResourceType", marker                     ? "DeleteMarker"
                                         : request.bucket().empty() ? "SERVICE"
                                         : request.key().empty()    ? "BUCKET"
                                                                    : "OBJECT");
  }
}

}  // namespace

std::string_view aws_message(const Error& error) {
  const WordingRule* const row = wording_of(error);
  return row == nullptr ? std::string_view() : row->sentence;
}

ErrorDetails details_of(const Error& error, std::string_view code, const ParsedRequest& request,
                        io::WallTime now) {
  ErrorDetails details;
  add_wrong_argument(error, request, details);
  if (const WordingRule* const row = wording_of(error)) {
    for (const ElementRule& element : row->elements) {
      if (element.name.empty()) break;
      details.emplace_back(element.name, text_of_element(element, error, request));
    }
  }
  add_details_of_code(error, code, request, details);
  if (error.reason == sigv4::kReasonExpired) add_expiry(request.query(), now, details);
  if (error.reason == sigv4::kReasonTimeSkewed) {
    details.emplace_back("ServerTime", whole_seconds_text(now));
    details.emplace_back("MaxAllowedSkewMilliseconds",
                         std::to_string(std::chrono::milliseconds(sigv4::kClockSkewMax).count()));
  }
  return details;
}

}  // namespace strata::s3
