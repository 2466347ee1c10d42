// Parses signed URLs and forms: GOOG4-RSA-SHA256, signed with a service account's key, and the
// older Version 2, which may also use an HMAC key.
//
// Source: Cloud Storage, "Signatures", "Canonical requests" and "V2 signing process". Pure
// functions, safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/form_upload/form_upload.h"

namespace strata::gcs {

struct UrlClaim {
  std::string signer;     // an account's address, or the id of an HMAC key
  std::string text;       // what was signed
  std::string signature;  // raw
  bool version_2 = false;
  std::optional<io::WallTime> signed_at;  // absent in Version 2
};

// The lines of x-goog- headers in a text of Version 2.
[[nodiscard]] std::string extension_headers(const http::Headers& headers);

[[nodiscard]] bool is_signed_url(std::string_view raw_query) noexcept;
// `invalid` if the URL is malformed or has expired.
[[nodiscard]] Result<UrlClaim> parse_signed_url(const http::RequestHead& head,
                                                const io::Clock& clock);
// The same for a form. The signed text is its policy, as sent.
[[nodiscard]] Result<UrlClaim> parse_signed_form(const form_upload::FormFields& form_fields);

}  // namespace strata::gcs
