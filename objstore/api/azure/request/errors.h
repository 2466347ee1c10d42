// Maps errors to Azure's status, code and message, and renders them as XML or JSON.
//
// Lower layers report a Code and a reason. Errors raised in this library carry Azure's code as
// their reason. Source: "Common REST API error codes" and "Blob service error codes".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/gateway/response.h"

namespace strata::azure {

// The Azure error codes that this library raises itself.
namespace code {
inline constexpr std::string_view kAuthenticationFailed = "AuthenticationFailed";
inline constexpr std::string_view kNoAuthentication = "NoAuthenticationInformation";
inline constexpr std::string_view kInvalidAuthentication = "InvalidAuthenticationInfo";
inline constexpr std::string_view kAuthorizationFailure = "AuthorizationFailure";
inline constexpr std::string_view kPermissionMismatch = "AuthorizationPermissionMismatch";
inline constexpr std::string_view kServiceMismatch = "AuthorizationServiceMismatch";
inline constexpr std::string_view kResourceTypeMismatch = "AuthorizationResourceTypeMismatch";
inline constexpr std::string_view kAddressMismatch = "AuthorizationSourceIPMismatch";
inline constexpr std::string_view kProtocolMismatch = "AuthorizationProtocolMismatch";
inline constexpr std::string_view kInvalidHeader = "InvalidHeaderValue";
inline constexpr std::string_view kMissingHeader = "MissingRequiredHeader";
inline constexpr std::string_view kMissingQuery = "MissingRequiredQueryParameter";
inline constexpr std::string_view kInvalidQuery = "InvalidQueryParameterValue";
inline constexpr std::string_view kOutOfRangeQuery = "OutOfRangeQueryParameterValue";
inline constexpr std::string_view kInvalidInput = "InvalidInput";
inline constexpr std::string_view kInvalidXml = "InvalidXmlDocument";
inline constexpr std::string_view kInvalidUri = "InvalidUri";
inline constexpr std::string_view kInvalidResourceName = "InvalidResourceName";
inline constexpr std::string_view kInvalidMetadata = "InvalidMetadata";
inline constexpr std::string_view kMetadataTooLarge = "MetadataTooLarge";
inline constexpr std::string_view kMissingLength = "MissingContentLengthHeader";
inline constexpr std::string_view kUnsupportedMethod = "UnsupportedHttpVerb";
inline constexpr std::string_view kNotSupported = "FeatureNotSupported";  // of this server
inline constexpr std::string_view kConditionNotMet = "ConditionNotMet";
inline constexpr std::string_view kTargetConditionNotMet = "TargetConditionNotMet";
inline constexpr std::string_view kSourceConditionNotMet = "SourceConditionNotMet";
inline constexpr std::string_view kMd5Mismatch = "Md5Mismatch";
inline constexpr std::string_view kCrc64Mismatch = "Crc64Mismatch";
inline constexpr std::string_view kInvalidMd5 = "InvalidMd5";
inline constexpr std::string_view kBothChecksums = "BothCrc64AndMd5HeaderPresent";
inline constexpr std::string_view kBlobNotFound = "BlobNotFound";
inline constexpr std::string_view kBlobExists = "BlobAlreadyExists";
inline constexpr std::string_view kContainerNotFound = "ContainerNotFound";
inline constexpr std::string_view kInvalidBlobType = "InvalidBlobType";
inline constexpr std::string_view kInvalidBlockId = "InvalidBlockId";
inline constexpr std::string_view kInvalidBlobOrBlock = "InvalidBlobOrBlock";
inline constexpr std::string_view kInvalidBlockList = "InvalidBlockList";
inline constexpr std::string_view kInvalidPageRange = "InvalidPageRange";
inline constexpr std::string_view kInvalidRange = "InvalidRange";
inline constexpr std::string_view kAppendPosition = "AppendPositionConditionNotMet";
inline constexpr std::string_view kMaxBlobSize = "MaxBlobSizeConditionNotMet";
inline constexpr std::string_view kSequenceCondition = "SequenceNumberConditionNotMet";
inline constexpr std::string_view kSequenceTooLarge = "SequenceNumberIncrementTooLarge";
inline constexpr std::string_view kBlobIsSealed = "BlobIsSealed";
inline constexpr std::string_view kBlobArchived = "BlobArchived";
inline constexpr std::string_view kBlobBeingRehydrated = "BlobBeingRehydrated";
inline constexpr std::string_view kInvalidTier = "InvalidBlobTier";
inline constexpr std::string_view kNoPendingCopy = "NoPendingCopyOperation";
inline constexpr std::string_view kCannotVerifySource = "CannotVerifyCopySource";
inline constexpr std::string_view kInvalidSourceType = "InvalidSourceBlobType";
inline constexpr std::string_view kLeaseIdMissing = "LeaseIdMissing";
inline constexpr std::string_view kLeaseLost = "LeaseLost";
inline constexpr std::string_view kLeasePresent = "LeaseAlreadyPresent";
inline constexpr std::string_view kLeaseMismatch = "LeaseIdMismatchWithLeaseOperation";
inline constexpr std::string_view kLeaseAbsent = "LeaseNotPresentWithLeaseOperation";
inline constexpr std::string_view kLeaseBreakingAcquire = "LeaseIsBreakingAndCannotBeAcquired";
inline constexpr std::string_view kLeaseBreakingChange = "LeaseIsBreakingAndCannotBeChanged";
inline constexpr std::string_view kLeaseBrokenRenew = "LeaseIsBrokenAndCannotBeRenewed";
inline constexpr std::string_view kLeaseMismatchBlob = "LeaseIdMismatchWithBlobOperation";
inline constexpr std::string_view kLeaseMismatchContainer = "LeaseIdMismatchWithContainerOperation";
inline constexpr std::string_view kLeaseAbsentBlob = "LeaseNotPresentWithBlobOperation";
inline constexpr std::string_view kLeaseAbsentContainer = "LeaseNotPresentWithContainerOperation";
inline constexpr std::string_view kFilesystemNotFound = "FilesystemNotFound";
inline constexpr std::string_view kPathNotFound = "PathNotFound";
inline constexpr std::string_view kPathExists = "PathAlreadyExists";
inline constexpr std::string_view kDirectoryNotEmpty = "DirectoryNotEmpty";
inline constexpr std::string_view kInvalidFlush = "InvalidFlushPosition";
}  // namespace code

using gateway::ApiError;

// Never reveals internal details; those belong in the log.
[[nodiscard]] ApiError to_api_error(const Error& error);

// Translates a Blob error to its Data Lake equivalent.
[[nodiscard]] ApiError to_data_lake(ApiError error);

// The element that refuse_with() attached to an error.
struct ErrorDetail {
  std::string element;
  std::string text;
};
[[nodiscard]] std::optional<ErrorDetail> detail_of(const Error& error);

[[nodiscard]] std::string xml_error(const ApiError& error, std::string_view request_id,
                                    std::string_view time,
                                    const std::optional<ErrorDetail>& detail = {});
// The error body of the Data Lake API.
[[nodiscard]] std::string json_error(const ApiError& error, std::string_view request_id,
                                     std::string_view time,
                                     const std::optional<ErrorDetail>& detail = {});

// An error with this Azure code and Azure's standard message.
[[nodiscard]] Error refuse(std::string_view azure_code);
[[nodiscard]] Error refuse(std::string_view azure_code, std::string message);
// The same with one of Azure's detail elements: "HeaderName", "QueryParameterName" or
// "AuthenticationErrorDetail".
[[nodiscard]] Error refuse_with(std::string_view azure_code, std::string_view element,
                                std::string_view text);
[[nodiscard]] Error bad_header(std::string_view name);
[[nodiscard]] Error missing_header(std::string_view name);
[[nodiscard]] Error bad_parameter(std::string_view name);
// A 400, because clients retry a 5xx.
[[nodiscard]] Error not_supported(std::string_view what);

}  // namespace strata::azure
