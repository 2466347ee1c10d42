// The tables of GCS error reasons, and the JSON and XML error bodies.
#include "objstore/api/gcs/request/errors.h"

#include "common/base/codec/xml.h"
#include "objstore/api/form_upload/reasons.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/object/bucket_config/xml_reading.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

namespace {

namespace reason = object::reason;

constexpr std::string_view kNeedsRestore =
    "The object was archived through S3 or Azure, and must be restored there first.";

template <typename Key>
struct ErrorRow {
  Key key;  // a Code, or a reason from a lower layer or from this library
  int status;
  std::string_view google;
  std::string_view xml;
  std::string_view message;  // empty: the error's own
};
constexpr ErrorRow<std::string_view> kReasons[] = {
    {reason::kNoSuchBucket, 404, code::kNotFound, "NoSuchBucket",
     "The specified bucket does not exist."},
    {reason::kNoSuchKey, 404, code::kNotFound, "NoSuchKey", ""},
    {reason::kDeleted, 404, code::kNotFound, "NoSuchKey", ""},
    {reason::kNoSuchVersion, 404, code::kNotFound, "NoSuchKey", ""},
    {reason::kIsDeleteMarker, 404, code::kNotFound, "NoSuchKey", "No such object"},
    {reason::kNoSuchUpload, 404, code::kNotFound, "NoSuchUpload",
     "The upload does not exist: it was never begun, or it has ended."},
    {reason::kBucketExists, 409, "conflict", "BucketAlreadyOwnedByYou",
     "Your previous request to create the named bucket succeeded and you already own it."},
    {reason::kBucketOfAnother, 409, "conflict", "BucketAlreadyExists",
     "The requested bucket name is not available. Please select a different name and try again."},
    {reason::kBucketNotEmpty, 409, "conflict", "BucketNotEmpty",
     "The bucket you tried to delete is not empty."},
    {reason::kTooManyBuckets, 429, "rateLimitExceeded", "TooManyBuckets", ""},
    {reason::kInvalidBucketName, 400, code::kInvalid, "InvalidBucketName", ""},
    {reason::kInvalidRange, 416, "requestedRangeNotSatisfiable", "InvalidRange",
     "Request range not satisfiable"},
    {reason::kInvalidPart, 400, code::kInvalid, "InvalidPart", ""},
    {reason::kInvalidPartOrder, 400, code::kInvalid, "InvalidPartOrder", ""},
    {reason::kBadDigest, 400, code::kInvalid, "BadDigest", ""},
    {reason::kMetadataTooLarge, 400, code::kInvalid, "MetadataTooLarge", ""},
    {reason::kEntityTooLarge, 413, "uploadTooLarge", "EntityTooLarge", ""},
    {reason::kIncompleteBody, 400, code::kInvalid, "IncompleteBody", ""},
    {reason::kLocked, 403, "retentionPolicyNotMet", "AccessDenied", ""},
    {reason::kBucketNotLockable, 400, code::kInvalid, "InvalidRequest",
     "Object retention is not enabled in this bucket. A retention needs it, and on this server so "
     "does the temporaryHold of a new object: set that hold with a patch."},
    {reason::kInGlacier, 403, code::kForbidden, "InvalidObjectState", kNeedsRestore},
    {reason::kInDeepArchive, 403, code::kForbidden, "InvalidObjectState", kNeedsRestore},
    {reason::kTooFewDrives, 503, "backendError", "ServiceUnavailable", "Backend Error"},
    {encryption::kKeyNeededReason, 400, "customerEncryptionKeyIsRequired",
     "CustomerEncryptionKeyIsRequired",
     "The target object is encrypted by a customer-supplied "
     "encryption key."},
    {encryption::kWrongKeyReason, 400, "customerEncryptionKeyIsIncorrect",
     "CustomerEncryptionKeyIsIncorrect",
     "The provided encryption key is incorrect: it is not the one that the object was stored "
     "with."},
    {encryption::kKeyNotApplicableReason, 400, "resourceNotEncryptedWithCustomerEncryptionKey",
     "ResourceNotEncryptedWithCustomerEncryptionKey",
     "The target object is not encrypted by a customer-supplied encryption key."},
    {bucket_config::reason::kUnsupported, 400, code::kNotImplemented, "NotImplemented", ""},
    {form_upload::reason::kMalformed, 400, code::kInvalid, "MalformedPOSTRequest", ""},
    {form_upload::reason::kFieldsTooLong, 400, code::kInvalid, "MaxPostPreDataLengthExceeded", ""},
    {form_upload::reason::kInvalid, 400, code::kInvalid, "InvalidArgument", ""},
    {form_upload::reason::kInvalidPolicy, 400, code::kInvalid, "InvalidPolicyDocument", ""},
    {form_upload::reason::kDenied, 403, code::kForbidden, "AccessDenied", ""},
    {form_upload::reason::kFileTooLarge, 400, code::kInvalid, "EntityTooLarge", ""},
    {form_upload::reason::kFileTooSmall, 400, code::kInvalid, "EntityTooSmall", ""},
    {code::kAuthError, 401, code::kAuthError, "AuthenticationRequired", ""},
    {code::kRequired, 400, code::kRequired, "InvalidArgument", ""},
    {code::kForbidden, 403, code::kForbidden, "AccessDenied", ""},
    {code::kInvalid, 400, code::kInvalid, "InvalidArgument", ""},
    {code::kParseError, 400, code::kParseError, "MalformedRequest", ""},
    {code::kNotFound, 404, code::kNotFound, "NoSuchKey", ""},
    {code::kNotImplemented, 400, code::kNotImplemented, "NotImplemented", ""},
    {code::kMethodNotAllowed, 405, code::kMethodNotAllowed, "MethodNotAllowed", ""},
    {code::kUploadBroken, 503, code::kUploadBroken, "ServiceUnavailable", ""},
    {code::kPublicAccessPrevented, 412, "conditionNotMet", "PreconditionFailed", ""},
    {code::kNeedsUniformAccess, 412, "conditionNotMet", "PreconditionFailed", ""},
    {bucket_config::kEncryptionRestricted, 412, "conditionNotMet", "PreconditionFailed", ""},
    {code::kGone, 410, code::kGone, "NoSuchUpload", ""},
};

constexpr ErrorRow<Code> kCodes[] = {
    {Code::kInvalidArgument, 400, code::kInvalid, "InvalidArgument", ""},
    {Code::kNotFound, 404, code::kNotFound, "NoSuchKey", ""},
    {Code::kAlreadyExists, 409, "conflict", "Conflict", ""},
    {Code::kPreconditionFailed, 412, "conditionNotMet", "PreconditionFailed",
     "At least one of the pre-conditions you specified did not hold."},
    {Code::kNotModified, 304, "notModified", "NotModified", ""},
    {Code::kConflict, 409, "conflict", "Conflict", ""},
    {Code::kOutOfRange, 416, "requestedRangeNotSatisfiable", "InvalidRange", ""},
    {Code::kTooLarge, 413, "uploadTooLarge", "EntityTooLarge", ""},
    {Code::kUnauthenticated, 401, code::kRequired, "AuthenticationRequired", ""},
    {Code::kPermissionDenied, 403, code::kForbidden, "AccessDenied", ""},
    {Code::kUnsupported, 400, code::kNotImplemented, "NotImplemented", ""},
    {Code::kNoSpace, 507, "insufficientStorage", "InsufficientStorage",
     "The server is out of space."},
    {Code::kBusy, 503, "backendError", "SlowDown", "Please reduce your request rate."},
    {Code::kTimeout, 408, "requestTimeout", "RequestTimeout", "The request timed out."},
    {Code::kClosed, 503, "backendError", "ServiceUnavailable", "Backend Error"},
};

}  // namespace

ApiError to_api_error(const Error& error) {
  for (const auto& row : kReasons) {
    if (row.key != error.reason) continue;
    // "required" covers both missing credentials and a missing parameter.
    const bool anonymous = error.code == Code::kUnauthenticated;
    return {anonymous ? 401 : row.status, row.google,
            row.message.empty() ? error.message : std::string(row.message), row.xml};
  }
  for (const auto& row : kCodes) {
    if (row.key != error.code) continue;
    return {row.status, row.google, row.message.empty() ? error.message : std::string(row.message),
            row.xml};
  }
  return {500, "internalError", "We encountered an internal error. Try again.", "InternalError"};
}

std::string json_error(const ApiError& error) {
  JsonWriter out;
  out.open().open("error").number("code", static_cast<uint64_t>(error.status));
  out.text("message", error.message).open_list("errors").open();
  out.text("message", error.message).text("domain", "global").text("reason", error.code);
  // Shows clients without credentials which header was missing.
  if (error.status == 401) {
    out.text("locationType", "header").text("location", "Authorization");
  }
  out.close().close_list().close().close();
  return std::move(out).take();
}

std::string xml_error(const ApiError& error) {
  codec::XmlWriter xml("Error", "");
  xml.element("Code", error.detail).element("Message", error.message);
  return xml.finish();
}

Error invalid(std::string message) {
  return {Code::kInvalidArgument, code::kInvalid, std::move(message)};
}

Error missing_parameter(std::string_view name) {
  return {Code::kInvalidArgument, code::kRequired, "Required parameter: " + std::string(name)};
}

Error not_implemented(std::string_view what) {
  return {Code::kUnsupported, code::kNotImplemented,
          std::string(what) + " is not supported by this server."};
}

}  // namespace strata::gcs
