// AWS's exact messages and elements, by the variant or reason of an error.
#include "objstore/api/s3/request/exact_wording.h"

#include <fmt/format.h>

#include <optional>
#include <string_view>
#include <utility>

#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/error_variants.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "objstore/api/s3/request/error_variants.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {
namespace {

constexpr std::pair<std::string_view, std::string_view> kExactSentences[] = {
    {variant::kUnexpectedOwner, "Access Denied"},
    {variant::kBadCannedAcl, ""},
    {variant::kBadCopySource, "Invalid copy source object key"},
    {variant::kBadDestination, "Unable to validate the following destination configurations"},
    {sigv4::variant::kIncompletePresignedUrl,
     "Query-string authentication version 4 requires the X-Amz-Algorithm, X-Amz-Credential, "
     "X-Amz-Signature, X-Amz-Date, X-Amz-SignedHeaders, and X-Amz-Expires parameters."},
    {sigv4::variant::kMalformedCredential,
     "Error parsing the X-Amz-Credential parameter; the Credential is mal-formed; expecting "
     "\"<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request\"."},
};

std::optional<std::string> exact_sentence(const Error& error, const ParsedRequest& request) {
  // The texts about signatures are those of presigned URLs.
  if (error.reason == sigv4::kReasonHeaderMalformed) return std::nullopt;
  for (const auto& [its_variant, sentence] : kExactSentences) {
    if (its_variant == variant_of(error)) return std::string(sentence);
  }
  if (variant_of(error) == variant::kBadOwnership) {
    return fmt::format("Invalid x-amz-object-ownership header: {}",
                       request.headers().get("x-amz-object-ownership"));
  }
  const std::string* const location = error.find(error_value::kValue);
  if (error.reason == code::kIllegalLocation && location != nullptr) {
    return fmt::format(
        "The {} location constraint is incompatible for the region specific endpoint this request "
        "was sent to.",
        *location);
  }
  const std::string* const stated = error.find(error_value::kStated);
  const std::string* const actual = error.find(error_value::kActual);
  if (error.reason == object::reason::kWrongTotalSize && stated != nullptr && actual != nullptr) {
    return fmt::format(
        "The provided 'x-amz-mp-object-size' header value {} does not match what was computed: {}",
        *stated, *actual);
  }
  return std::nullopt;
}

}  // namespace

void use_exact_wording(const Error& error, const ParsedRequest& request, std::string& message,
                       ErrorDetails& details) {
  if (std::optional<std::string> sentence = exact_sentence(error, request)) {
    message = std::move(*sentence);
  }
  for (auto& [name, text] : details) {
    if (name == "ArgumentValue" && variant_of(error) == variant::kBadCopySource) {
      text = "x-amz-copy-source";
    }
    // AWS repeats the Content-MD5 of an object in hex, but that of a part as it was sent.
    if (name == "ExpectedDigest" && !request.key().empty() && !request.query().has("uploadId")) {
      text = codec::to_hex(codec::from_base64(text).value_or(""));
    }
  }
}

}  // namespace strata::s3
