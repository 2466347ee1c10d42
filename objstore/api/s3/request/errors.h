// Maps internal errors to S3's codes, statuses and XML documents.
//
// Lower layers report a Code and a reason. This library's own errors use S3's code as their reason.
// Source: Amazon S3 API reference, "Error responses".
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.h"
#include "common/gateway/response.h"

namespace strata::s3 {

// The S3 error codes that this library raises itself, used as Error::reason.
namespace code {
inline constexpr std::string_view kAccessDenied = "AccessDenied";
inline constexpr std::string_view kAclNotSupported = "AccessControlListNotSupported";
inline constexpr std::string_view kAclWithOwnership = "InvalidBucketAclWithObjectOwnership";
inline constexpr std::string_view kAclWithPublicAccessBlock =
    "InvalidBucketAclWithBlockPublicAccessError";
inline constexpr std::string_view kAccessForbidden = "AccessForbidden";
inline constexpr std::string_view kAuthorizationHeaderMalformed = "AuthorizationHeaderMalformed";
inline constexpr std::string_view kAuthorizationQueryError = "AuthorizationQueryParametersError";
inline constexpr std::string_view kBadDigest = "BadDigest";
inline constexpr std::string_view kBadRequest = "BadRequest";
inline constexpr std::string_view kContentSha256Mismatch = "XAmzContentSHA256Mismatch";
inline constexpr std::string_view kCrossLocationLogging = "CrossLocationLoggingProhibitted";  // sic
inline constexpr std::string_view kEntityTooLarge = "EntityTooLarge";
inline constexpr std::string_view kEntityTooSmall = "EntityTooSmall";
inline constexpr std::string_view kExpiredToken = "ExpiredToken";
inline constexpr std::string_view kIllegalLocation = "IllegalLocationConstraintException";
inline constexpr std::string_view kIllegalVersioning = "IllegalVersioningConfigurationException";
inline constexpr std::string_view kIncompleteBody = "IncompleteBody";
inline constexpr std::string_view kInvalidAccessKeyId = "InvalidAccessKeyId";
inline constexpr std::string_view kInvalidArgument = "InvalidArgument";
inline constexpr std::string_view kInvalidDigest = "InvalidDigest";
inline constexpr std::string_view kInvalidLocation = "InvalidLocationConstraint";
inline constexpr std::string_view kInvalidExpectedOwner = "InvalidBucketOwnerAWSAccountID";
inline constexpr std::string_view kInvalidRedirect = "InvalidRedirectLocation";
inline constexpr std::string_view kInvalidPolicyDocument = "InvalidPolicyDocument";
inline constexpr std::string_view kInvalidEncryptionAlgorithm = "InvalidEncryptionAlgorithmError";
inline constexpr std::string_view kInvalidRequest = "InvalidRequest";
inline constexpr std::string_view kInvalidLogTarget = "InvalidTargetBucketForLogging";
inline constexpr std::string_view kInvalidStorageClass = "InvalidStorageClass";
inline constexpr std::string_view kInvalidToken = "InvalidToken";
inline constexpr std::string_view kInvalidUri = "InvalidURI";
inline constexpr std::string_view kMalformedAcl = "MalformedACLError";
inline constexpr std::string_view kMalformedPost = "MalformedPOSTRequest";
inline constexpr std::string_view kKmsNotFound = "KMS.NotFoundException";
inline constexpr std::string_view kMalformedTrailer = "MalformedTrailerError";
inline constexpr std::string_view kMalformedXml = "MalformedXML";
inline constexpr std::string_view kMaxPostPreDataLengthExceeded = "MaxPostPreDataLengthExceeded";
inline constexpr std::string_view kMethodNotAllowed = "MethodNotAllowed";
inline constexpr std::string_view kMissingContentLength = "MissingContentLength";
inline constexpr std::string_view kMissingRequestBody = "MissingRequestBodyError";
inline constexpr std::string_view kMissingSecurityHeader = "MissingSecurityHeader";
inline constexpr std::string_view kNotImplemented = "NotImplemented";
inline constexpr std::string_view kSignatureDoesNotMatch = "SignatureDoesNotMatch";
inline constexpr std::string_view kUnexpectedContent = "UnexpectedContent";
inline constexpr std::string_view kUnresolvableGrant = "UnresolvableGrantByEmailAddress";
}  // namespace code

using gateway::ApiError;

// Never exposes internal details, which belong in the log.
[[nodiscard]] ApiError to_api_error(const Error& error);

// Elements of an error document with their texts. The names have static storage.
using ErrorDetails = std::vector<std::pair<std::string_view, std::string>>;

// The error document's elements besides code and message. Empty members are omitted.
struct ErrorContext {
  std::string_view resource;  // the path as sent, still encoded
  std::string_view bucket;
  std::string_view key;
  std::string_view region;       // the right one, when the request named another
  std::string_view range;        // the unsatisfiable range
  std::string_view object_size;  // the object's actual size
  std::string_view request_id;
  std::string_view host_id;
  ErrorDetails details{};  // written even if empty
};
[[nodiscard]] std::string render_error(const ApiError& error, const ErrorContext& context);

// The S3 code for a refusal by status alone (a request that did not parse, overload).
[[nodiscard]] std::string_view code_of_status(int status) noexcept;

[[nodiscard]] Error invalid_argument(std::string message);
[[nodiscard]] Error invalid_request(std::string message);
[[nodiscard]] Error access_denied();
[[nodiscard]] Error not_implemented(std::string_view what);

}  // namespace strata::s3
