// The codes and messages of authentication errors.
#include "objstore/api/s3/request/authentication_errors.h"

#include "common/base/error_values.h"
#include "common/gateway/error_variants.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

Error one_mechanism_only() {
  return invalid_argument(
      "Only one auth mechanism allowed; only the X-Amz-Algorithm query parameter, Signature "
      "query string parameter or the Authorization header should be specified");
}

Error signature_does_not_match() {
  return Error(Code::kPermissionDenied, code::kSignatureDoesNotMatch,
               "The request signature we calculated does not match the signature you provided. "
               "Check your key and signing method.")
      .with(error_value::kVariant, gateway::variant::kWrongSignature);
}

Error version2_not_supported() {
  return invalid_request(
             "The authorization mechanism you have provided is not supported. Please use "
             "AWS4-HMAC-SHA256.")
      .with(error_value::kVariant, gateway::variant::kSignatureVersion2Off);
}

Error no_date() {
  return {Code::kPermissionDenied, code::kAccessDenied,
          "AWS authentication requires a valid Date or x-amz-date header"};
}

Error no_signature_to_continue() {
  return {Code::kPermissionDenied, code::kAccessDenied,
          "x-amz-content-sha256 says that the chunks are signed, but the request has no "
          "AWS4-HMAC-SHA256 "
          "signature that theirs could continue."};
}

}  // namespace strata::s3
