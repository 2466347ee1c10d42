// The tables of Azure error codes, and the XML and JSON error bodies.
#include "objstore/api/azure/request/errors.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/xml.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/hierarchy.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

namespace {

namespace reason = object::reason;

struct CodeOfAzure {
  std::string_view name;
  int status;
  std::string_view message;
};
constexpr std::string_view kNoVerified =
    "Server failed to authenticate the request. Make sure the value of Authorization header is "
    "formed correctly including the signature.";
constexpr std::string_view kNoSuchBlob = "The specified blob does not exist.";
constexpr std::string_view kNoSuchContainer = "The specified container does not exist.";
constexpr std::string_view kCondition =
    "The condition specified using HTTP conditional header(s) is not met.";

// clang-format off
constexpr CodeOfAzure kCodes[] = {
    {code::kAuthenticationFailed, 403, kNoVerified},
    {code::kNoAuthentication, 401, "Server failed to authenticate the request. Please refer to the information in the www-authenticate header."},
    {code::kInvalidAuthentication, 401, "Authentication information is not given in the correct format."},
    {code::kAuthorizationFailure, 403, "This request is not authorized to perform this operation."},
    {code::kPermissionMismatch, 403, "This request is not authorized to perform this operation using this permission."},
    {code::kServiceMismatch, 403, "This request is not authorized to perform this operation using this service."},
    {code::kResourceTypeMismatch, 403, "This request is not authorized to perform this operation using this resource type."},
    {code::kAddressMismatch, 403, "This request is not authorized to perform this operation using this source IP."},
    {code::kProtocolMismatch, 403, "This request is not authorized to perform this operation using this protocol."},
    {code::kInvalidHeader, 400, "The value for one of the HTTP headers is not in the correct format."},
    {code::kMissingHeader, 400, "An HTTP header that's mandatory for this request is not specified."},
    {code::kMissingQuery, 400, "A query parameter that's mandatory for this request is not specified."},
    {code::kInvalidQuery, 400, "Value for one of the query parameters specified in the request URI is invalid."},
    {code::kOutOfRangeQuery, 400, "One of the query parameters specified in the request URI is outside the permissible range."},
    {code::kInvalidInput, 400, "One of the request inputs is not valid."},
    {code::kInvalidXml, 400, "XML specified is not syntactically valid."},
    {code::kInvalidUri, 400, "The requested URI does not represent any resource on the server."},
    {code::kInvalidResourceName, 400, "The specified resource name contains invalid characters."},
    {code::kInvalidMetadata, 400, "The metadata specified is invalid. It has characters that are not permitted."},
    {code::kMetadataTooLarge, 400, "The metadata specified exceeds the maximum permissible limit."},
    {code::kMissingLength, 411, "The content length for the request was not specified."},
    {code::kUnsupportedMethod, 405, "The resource doesn't support specified Http Verb."},
    {code::kNotSupported, 400, "This server does not support that."},
    {code::kConditionNotMet, 412, kCondition},
    {code::kTargetConditionNotMet, 412, "The target condition specified using HTTP conditional header(s) is not met."},
    {code::kSourceConditionNotMet, 412, "The source condition specified using HTTP conditional header(s) is not met."},
    {code::kMd5Mismatch, 400, "The MD5 value specified in the request did not match with the MD5 value calculated by the server."},
    {code::kCrc64Mismatch, 400, "The CRC64 value specified in the request did not match with the CRC64 value calculated by the server."},
    {code::kInvalidMd5, 400, "The MD5 value specified in the request is invalid. MD5 value must be 128 bits and base64-encoded."},
    {code::kBothChecksums, 400, "Both x-ms-content-crc64 header and Content-MD5 header are present."},
    {code::kBlobNotFound, 404, kNoSuchBlob},
    {code::kBlobExists, 409, "The specified blob already exists."},
    {code::kContainerNotFound, 404, kNoSuchContainer},
    {code::kInvalidBlobType, 409, "The blob type is invalid for this operation."},
    {code::kInvalidBlockId, 400, "The specified block ID is invalid. The block ID must be Base64-encoded."},
    {code::kInvalidBlobOrBlock, 400, "The specified blob or block content is invalid."},
    {code::kInvalidBlockList, 400, "The specified block list is invalid."},
    {code::kInvalidPageRange, 416, "The page range specified is invalid."},
    {code::kInvalidRange, 416, "The range specified is invalid for the current size of the resource."},
    {code::kAppendPosition, 412, "The append position condition specified was not met."},
    {code::kMaxBlobSize, 412, "The max blob size condition specified was not met."},
    {code::kSequenceCondition, 412, "The sequence number condition specified was not met."},
    {code::kSequenceTooLarge, 409, "The sequence number increment cannot be performed because it would result in overflow of the sequence number."},
    {code::kBlobIsSealed, 409, "The specified blob is sealed, and its contents can't be modified unless the blob is re-created after a delete."},
    {code::kBlobArchived, 409, "This operation is not permitted on an archived blob."},
    {code::kBlobBeingRehydrated, 409, "This operation is not permitted because the blob is being rehydrated."},
    {code::kInvalidTier, 400, "The specified blob tier is invalid."},
    {code::kNoPendingCopy, 409, "There is currently no pending copy operation."},
    {code::kCannotVerifySource, 404, "Could not verify the copy source."},
    {code::kInvalidSourceType, 409, "The copy source blob type is invalid for this operation."},
    {code::kLeaseIdMissing, 412, "There is currently a lease on the resource and no lease ID was specified in the request."},
    {code::kLeaseLost, 412, "A lease ID was specified, but the lease for the resource has expired."},
    {code::kLeasePresent, 409, "There is already a lease present."},
    {code::kLeaseMismatch, 409, "The lease ID specified did not match the lease ID for the resource with the specified lease operation."},
    {code::kLeaseAbsent, 409, "There is currently no lease on the resource."},
    {code::kLeaseBreakingAcquire, 409, "The lease ID matched, but the lease is currently in breaking state and cannot be acquired until it is broken."},
    {code::kLeaseBreakingChange, 409, "The lease ID matched, but the lease is currently in breaking state and cannot be changed."},
    {code::kLeaseBrokenRenew, 409, "The lease ID matched, but the lease has been broken explicitly and cannot be renewed."},
    {code::kLeaseMismatchBlob, 412, "The lease ID specified did not match the lease ID for the blob."},
    {code::kLeaseMismatchContainer, 409, "The lease ID specified did not match the lease ID for the container."},
    {code::kLeaseAbsentBlob, 412, "There is currently no lease on the blob."},
    {code::kLeaseAbsentContainer, 412, "There is currently no lease on the container."},
    {code::kFilesystemNotFound, 404, "The specified filesystem does not exist."},
    {code::kPathNotFound, 404, "The specified path does not exist."},
    {code::kPathExists, 409, "The specified path already exists."},
    {code::kDirectoryNotEmpty, 409, "The recursive query parameter value must be true to delete a non-empty directory."},
    {"DirectoryIsNotEmpty", 409, "This operation is not permitted on a non-empty directory."},
    {"SourcePathNotFound", 404, "The source path for a rename operation does not exist."},
    {"RenameDestinationParentPathNotFound", 404, "The parent directory of the destination path does not exist."},
    {"InvalidRenameSourcePath", 409, "The source directory cannot be the same as the destination directory, nor can the destination be a subdirectory of the source directory."},
    {"InvalidSourceOrDestinationResourceType", 409, "The source and destination resource type must be identical."},
    {code::kInvalidFlush, 400, "The uploaded data is not contiguous or the position query parameter value is not equal to the length of the file after appending the uploaded data."},
    {"UnsatisfiableCondition", 400, "The request includes an unsatisfiable condition for this operation."},
    {"HierarchicalNamespaceNotEnabled", 400, "This operation is only supported on a hierarchical namespace account. Start the server with --azure-hns."},
    {"DefaultAclOnFileNotAllowed", 400, "Only a directory can have a default ACL."},
    {"OutOfRangeInput", 400, "One of the request inputs is out of range."},
    {"MutuallyExclusiveQueryParameters", 400, "The parameters snapshot and versionid exclude each other."},
    {"OperationNotAllowedOnRootBlob", 403, "The specified operation is not allowed on root blob."},
    {"ResourceNotFound", 404, "The specified resource does not exist."},
    {"UnauthorizedBlobOverwrite", 403, "This request is not authorized to perform blob overwrites."},
    {"WriteOperationNotAllowed", 403, "Write operations are not allowed on the secondary location."},
    {"BothUserTagsAndSourceTagsCopyPresentException", 400, "x-ms-tags header must not be present with x-ms-copy-source-tag-option as COPY."},
    {"CorsPreflightFailure", 403, "CORS not enabled or no matching rule found for this request."},

    // Reasons from lower layers.
    {reason::kNoSuchBucket, 404, kNoSuchContainer},
    {reason::kNoSuchKey, 404, kNoSuchBlob},
    {reason::kDeleted, 404, kNoSuchBlob},
    {reason::kNoSuchVersion, 404, kNoSuchBlob},
    {reason::kIsDeleteMarker, 404, kNoSuchBlob},
    {reason::kInvalidVersionId, 404, kNoSuchBlob},
    {reason::kBucketExists, 409, "The specified container already exists."},
    {reason::kBucketOfAnother, 409, "The specified container already exists."},
    {reason::kInvalidBucketName, 400, "The specified resource name contains invalid characters."},
    {reason::kInvalidKey, 400, "The specified resource name contains invalid characters."},
    {reason::kKeyTooLong, 400, "The specified resource name length is not within the permissible limits."},
    {reason::kMetadataTooLarge, 400, "The metadata specified exceeds the maximum permissible limit."},
    {reason::kEntityTooLarge, 413, "The request body is too large and exceeds the maximum permissible limit."},
    {reason::kIncompleteBody, 400, "The specified blob or block content is invalid."},
    {reason::kInvalidRange, 416, "The range specified is invalid for the current size of the resource."},
    {reason::kInvalidPart, 400, "The specified block list is invalid."},
    {reason::kTooManyBlocks, 409, "The committed block count cannot exceed the maximum limit of 50,000 blocks."},
    {object::kReasonPathConflict, 409, "The specified path, or an element of the path, exists and its resource type is invalid for this operation."},
    {reason::kHasSnapshots, 409, "This operation is not permitted because the blob has snapshots."},
    {reason::kInGlacier, 409, "This operation is not permitted on an archived blob."},
    {reason::kInDeepArchive, 409, "This operation is not permitted on an archived blob."},
    {reason::kNotComposed, 409, "The blob type is invalid for this operation."},
    {reason::kLocked, 409, "This operation is not permitted as the blob is immutable due to a policy."},
    {reason::kBucketNotLockable, 409, "The container has no immutable storage with versioning."},
    {reason::kTooFewDrives, 503, "The server is currently unable to receive requests. Please retry your request."},
    {reason::kInvalidTag, 400, "The tags specified are invalid."},
    {reason::kTooManyTags, 400, "The tags specified are invalid. There are more than 10."},
    {encryption::kKeyNeededReason, 409, "The blob is encrypted with customer specified encryption, but it was not provided in the request."},
    {encryption::kWrongKeyReason, 409, "The given customer specified encryption does not match the encryption used to encrypt the blob."},
    {encryption::kKeyNotApplicableReason, 409, "The blob does not use customer specified encryption, but one was provided in the request."},
};
struct ReasonName {
  std::string_view reason;
  std::string_view azure;
};
constexpr ReasonName kNames[] = {
    {reason::kNoSuchBucket, code::kContainerNotFound},
    {reason::kNoSuchKey, code::kBlobNotFound},
    {object::kReasonPathConflict, "PathConflict"},
    {reason::kDeleted, code::kBlobNotFound},
    {reason::kNoSuchVersion, code::kBlobNotFound},
    {reason::kIsDeleteMarker, code::kBlobNotFound},
    {reason::kInvalidVersionId, code::kBlobNotFound},
    {reason::kBucketExists, "ContainerAlreadyExists"},
    {reason::kBucketOfAnother, "ContainerAlreadyExists"},
    {reason::kInvalidBucketName, code::kInvalidResourceName},
    {reason::kInvalidKey, code::kInvalidResourceName},
    {reason::kKeyTooLong, "OutOfRangeInput"},
    {reason::kMetadataTooLarge, code::kMetadataTooLarge},
    {reason::kEntityTooLarge, "RequestBodyTooLarge"},
    {reason::kIncompleteBody, code::kInvalidBlobOrBlock},
    {reason::kInvalidRange, code::kInvalidRange},
    {reason::kInvalidPart, code::kInvalidBlockList},
    {reason::kTooManyBlocks, "BlockCountExceedsLimit"},
    {reason::kHasSnapshots, "SnapshotsPresent"},
    {reason::kInGlacier, code::kBlobArchived},
    {reason::kInDeepArchive, code::kBlobArchived},
    {reason::kNotComposed, code::kInvalidBlobType},
    {reason::kLocked, "BlobImmutableDueToPolicy"},
    {reason::kBucketNotLockable, "ContainerImmutableStorageWithVersioningNotEnabled"},
    {reason::kTooFewDrives, "ServerBusy"},
    {reason::kInvalidTag, "InvalidTag"},
    {reason::kTooManyTags, "InvalidTag"},
    {encryption::kKeyNeededReason, "BlobUsesCustomerSpecifiedEncryption"},
    {encryption::kWrongKeyReason, "BlobCustomerSpecifiedEncryptionMismatch"},
    {encryption::kKeyNotApplicableReason, "BlobDoesNotUseCustomerSpecifiedEncryption"},
};
// clang-format on

struct CodeRow {
  Code error_code;
  int status;
  std::string_view azure;
  std::string_view message;  // empty: the error's own
};
constexpr CodeRow kOthers[] = {
    {Code::kInvalidArgument, 400, code::kInvalidInput, ""},
    {Code::kNotFound, 404, "ResourceNotFound", "The specified resource does not exist."},
    {Code::kAlreadyExists, 409, "ResourceAlreadyExists", "The specified resource already exists."},
    {Code::kPreconditionFailed, 412, code::kConditionNotMet, kCondition},
    {Code::kNotModified, 304, code::kConditionNotMet, kCondition},
    {Code::kConflict, 409, "ResourceTypeMismatch", ""},
    {Code::kOutOfRange, 416, code::kInvalidRange,
     "The range specified is invalid for the current size of the resource."},
    {Code::kTooLarge, 413, "RequestBodyTooLarge", ""},
    {Code::kUnauthenticated, 401, code::kNoAuthentication, ""},
    {Code::kPermissionDenied, 403, code::kAuthorizationFailure, ""},
    {Code::kUnsupported, 400, code::kNotSupported, ""},
    {Code::kNoSpace, 507, "InsufficientStorage", "The server is out of space."},
    {Code::kBusy, 503, "ServerBusy",
     "The server is currently unable to receive requests. Please retry your request."},
    {Code::kTimeout, 500, "OperationTimedOut",
     "The operation could not be completed within the permitted time."},
    {Code::kClosed, 503, "ServerBusy", "The server is shutting down."},
};

const CodeOfAzure* find_code(std::string_view name) {
  for (const CodeOfAzure& row : kCodes) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

Code code_of_status(int status) {
  switch (status) {
    case 401:
      return Code::kUnauthenticated;
    case 403:
      return Code::kPermissionDenied;
    case 404:
      return Code::kNotFound;
    case 409:
      return Code::kConflict;
    case 412:
      return Code::kPreconditionFailed;
    case 416:
      return Code::kOutOfRange;
    default:
      return Code::kInvalidArgument;
  }
}

// CannotVerifyCopySource takes the status of the failed source read.
int status_of(const CodeOfAzure& row, const Error& error) {
  if (row.name != code::kCannotVerifySource) return row.status;
  for (const CodeRow& other : kOthers) {
    if (other.error_code == error.code) return other.status;
  }
  return row.status;
}

// The names under which an Error carries its ErrorDetail.
constexpr std::string_view kDetailElement = "detail_element";
constexpr std::string_view kDetailText = "detail_text";

std::string whole_message(std::string_view message, std::string_view request_id,
                          std::string_view time) {
  return std::string(message) + "\nRequestId:" + std::string(request_id) +
         "\nTime:" + std::string(time);
}

}  // namespace

ApiError to_api_error(const Error& error) {
  // kNotModified is always a 304, whatever its reason.
  if (error.code == Code::kNotModified) {
    return {304, code::kConditionNotMet, std::string(kCondition)};
  }
  if (const CodeOfAzure* row = error.reason.empty() ? nullptr : find_code(error.reason)) {
    std::string_view name = row->name;
    for (const ReasonName& other : kNames) {
      if (other.reason == error.reason) name = other.azure;
    }
    // This library's own messages may add detail; those of lower layers use S3's terms.
    const bool own = name == row->name && !error.message.empty();
    return {status_of(*row, error), name, own ? error.message : std::string(row->message)};
  }
  for (const CodeRow& row : kOthers) {
    if (row.error_code != error.code) continue;
    return {row.status, row.azure, row.message.empty() ? error.message : std::string(row.message)};
  }
  return {500, "InternalError",
          "The server encountered an internal error. Please retry the request."};
}

ApiError to_data_lake(ApiError error) {
  constexpr ReasonName kCalled[] = {{code::kBlobNotFound, code::kPathNotFound},
                                    {code::kBlobExists, code::kPathExists},
                                    {code::kContainerNotFound, code::kFilesystemNotFound},
                                    {"ContainerAlreadyExists", "FilesystemAlreadyExists"}};
  for (const ReasonName& row : kCalled) {
    if (row.reason == error.code) return {error.status, row.azure, std::move(error.message)};
  }
  return error;
}

std::optional<ErrorDetail> detail_of(const Error& error) {
  const std::string* const element = error.find(kDetailElement);
  if (element == nullptr) return std::nullopt;
  return ErrorDetail{*element, *error.find(kDetailText)};
}

std::string xml_error(const ApiError& error, std::string_view request_id, std::string_view time,
                      const std::optional<ErrorDetail>& detail) {
  codec::XmlWriter xml("Error", "");
  xml.element("Code", error.code);
  xml.element("Message", whole_message(error.message, request_id, time));
  if (detail) xml.element(detail->element, detail->text);
  return xml.finish();
}

std::string json_error(const ApiError& error, std::string_view request_id, std::string_view time,
                       const std::optional<ErrorDetail>& detail) {
  const std::string detail_line = detail ? "\n" + detail->element + ":" + detail->text : "";
  std::string out = R"({"error":{"code":")" + std::string(error.code) + R"(","message":")";
  for (const char c : whole_message(error.message + detail_line, request_id, time)) {
    if (c == '"' || c == '\\') out += '\\';
    if (c == '\n') {
      out += "\\n";
    } else {
      out += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
    }
  }
  return out + "\"}}";
}

Error refuse(std::string_view azure_code) {
  const CodeOfAzure* const row = find_code(azure_code);
  return refuse(azure_code, row == nullptr ? std::string() : std::string(row->message));
}

Error refuse(std::string_view azure_code, std::string message) {
  const CodeOfAzure* const row = find_code(azure_code);
  return {code_of_status(row == nullptr ? 400 : row->status), azure_code, std::move(message)};
}

Error refuse_with(std::string_view azure_code, std::string_view element, std::string_view text) {
  return refuse(azure_code).with(kDetailElement, element).with(kDetailText, text);
}

Error bad_header(std::string_view name) {
  return refuse_with(code::kInvalidHeader, "HeaderName", name);
}

Error missing_header(std::string_view name) {
  return refuse_with(code::kMissingHeader, "HeaderName", name);
}

Error bad_parameter(std::string_view name) {
  return refuse_with(code::kInvalidQuery, "QueryParameterName", name);
}

Error not_supported(std::string_view what) {
  return refuse(code::kNotSupported, std::string(what) + " is not supported by this server.");
}

}  // namespace strata::azure
