// The table of AWS's exact messages and elements.
#include "objstore/api/s3/request/exact_wording.h"

#include <optional>
#include <string_view>
#include <utility>

#include "common/auth/sigv4/authorization.h"
#include "objstore/api/s3/request/message_pattern.h"

namespace strata::s3 {
namespace {

// See message_pattern.h for the notation.
struct ExactWording {
  std::string_view ours;
  std::optional<std::string_view> sentence;  // nullopt: unchanged
  std::string_view elements{};
};

constexpr std::string_view kNullArgument = "ArgumentValue=null";

constexpr ExactWording kExactWordings[] = {
    {"The {} location constraint is incompatible",
     "The {$1} location constraint is incompatible for the region specific endpoint this request "
     "was sent to."},
    {"The bucket is owned by another account", "Access Denied"},
    {"The bucket has no such configuration", "The replication configuration was not found"},
    {"Invalid x-amz-object-ownership header",
     "Invalid x-amz-object-ownership header: {@x-amz-object-ownership}"},
    {"The canned access control list", ""},
    {"Copy Source must mention", "Invalid copy source object key",
     "ArgumentValue=x-amz-copy-source"},
    {"the object has {} bytes, but {} were stated",
     "The provided 'x-amz-mp-object-size' header value {$2} does not match what was computed: "
     "{$1}"},
    {"Requests specifying Server Side Encryption with Customer provided keys must provide a",
     std::nullopt, kNullArgument},
    {"The secret key was invalid", std::nullopt, kNullArgument},
    {"The calculated MD5 hash of the key", std::nullopt, kNullArgument},
    {"Unable to validate the following destination configurations",
     "Unable to validate the following destination configurations"},
    {"a presigned URL needs",
     "Query-string authentication version 4 requires the X-Amz-Algorithm, X-Amz-Credential, "
     "X-Amz-Signature, X-Amz-Date, X-Amz-SignedHeaders, and X-Amz-Expires parameters."},
    {"the credential must be ACCESS_KEY",
     "Error parsing the X-Amz-Credential parameter; the Credential is mal-formed; expecting "
     "\"<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request\"."},
};

}  // namespace

void use_exact_wording(const Error& error, const ParsedRequest& request, std::string& message,
                       ErrorDetails& details) {
  // The texts about signatures are those of presigned URLs.
  if (error.reason == sigv4::kReasonHeaderMalformed) return;
  for (const ExactWording& row : kExactWordings) {
    const std::optional<Gaps> gaps = gaps_of(error.message, row.ours);
    if (!gaps) continue;
    if (row.sentence) message = expand_sentence(*row.sentence, *gaps, request);
    for (auto& element : expand_elements(row.elements, *gaps, request)) {
      std::erase_if(details, [&element](const auto& old) { return old.first == element.first; });
      details.push_back(std::move(element));
    }
    return;
  }
}

}  // namespace strata::s3
