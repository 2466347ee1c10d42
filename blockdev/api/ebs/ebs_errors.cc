// The table from internal error reasons to EBS exceptions.
#include "blockdev/api/ebs/ebs_errors.h"

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/volume/snapshot/uploads.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kValidation = "ValidationException";

struct EbsErrorMapping {
  std::string_view given;  // the reason of an error
  int status;
  std::string_view type;
  std::string_view reason;
};
constexpr EbsErrorMapping kEbsErrorMappings[] = {
    {cloud::kNoSnapshot, 404, "ResourceNotFoundException", "SNAPSHOT_NOT_FOUND"},
    {cloud::kIdempotencyMismatch, 409, "ConflictException", ""},
    {cloud::kDenied, 403, "AccessDeniedException", "UNAUTHORIZED_ACCOUNT"},
    {cloud::kKeyUnavailable, 403, "AccessDeniedException", "DEPENDENCY_ACCESS_DENIED"},
    {cloud::kSnapshotLimit, 400, "ConcurrentLimitExceededException", ""},
    {cloud::kIncorrectState, 400, kValidation, ebs::kSnapshotId},
    {cloud::kTagLimit, 400, kValidation, ebs::kTag},
    {cloud::kValue, 400, kValidation, ebs::kValue},
    {snapshot::kUploadMismatch, 400, kValidation, ebs::kValue},
    {ebs::kNoOperation, 404, ebs::kNoOperation, ""},
    {"InvalidAccessKeyId", 403, "UnrecognizedClientException", ""},
    {"InvalidToken", 403, "UnrecognizedClientException", ""},
    {"ExpiredToken", 403, "ExpiredTokenException", ""},
    {"SignatureDoesNotMatch", 403, "InvalidSignatureException", ""},
};

bool is_ebs_reason(std::string_view reason) {
  return !reason.empty() &&
         std::ranges::all_of(reason, [](char c) { return is_upper(c) || c == '_'; });
}

}  // namespace

Error ebs_error(std::string_view reason, std::string text) {
  return {Code::kInvalidArgument, reason, std::move(text)};
}

gateway::ApiError map_ebs_error(const Error& error) {
  const auto* const word =
      std::ranges::find(kEbsErrorMappings, error.reason, &EbsErrorMapping::given);
  if (word != std::end(kEbsErrorMappings))
    return {word->status, word->type, error.message, word->reason};
  if (is_ebs_reason(error.reason)) return {400, kValidation, error.message, error.reason};
  switch (error.code) {
    case Code::kInvalidArgument:
    case Code::kTooLarge:
    case Code::kUnsupported:
      return {400, kValidation, error.message, ebs::kValue};
    case Code::kOutOfRange:
      return {400, kValidation, error.message, ebs::kBlock};
    case Code::kNotFound:
      return {404, "ResourceNotFoundException", error.message, "SNAPSHOT_NOT_FOUND"};
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return {403, "InvalidSignatureException", error.message};
    case Code::kNoSpace:
      return {402, "ServiceQuotaExceededException", error.message,
              "DEPENDENCY_SERVICE_QUOTA_EXCEEDED"};
    case Code::kBusy:
    case Code::kClosed:
    case Code::kTimeout:
      return {400, "RequestThrottledException", "Try again later.", "ACCOUNT_THROTTLED"};
    default:
      return {500, "InternalServerException", "The request could not be carried out."};
  }
}

}  // namespace strata::cloud
