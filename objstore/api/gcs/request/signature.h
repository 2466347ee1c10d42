// Verifies HMAC signatures in a header, URL or form: GOOG4-HMAC-SHA256, and the AWS variant that S3
// clients send to Google.
//
// Source: Cloud Storage, "Signatures" and "Canonical requests". Pure functions, safe from any
// thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/auth/sigv4/authorization.h"
#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/form_upload/form_upload.h"

namespace strata::gcs {

// The names that differ between the two schemes.
struct SignatureScheme {
  std::string_view algorithm;      // "GOOG4-HMAC-SHA256"
  std::string_view secret_prefix;  // "GOOG4"
  std::string_view request_type;   // "goog4_request"
  std::string_view header_prefix;  // "x-goog-"
  std::string_view query_prefix;   // "X-Goog-"
};

// A parsed, unverified signature.
struct SignatureClaim {
  const SignatureScheme* scheme = nullptr;
  sigv4::Authorization authorization;
  std::string date;          // as signed: 20130524T000000Z
  std::string payload_hash;  // as it goes into the canonical request
  bool in_url = false;
};

// nullopt if the request uses neither scheme. Fails if the signature is malformed or has expired
// (kPermissionDenied).
[[nodiscard]] Result<std::optional<SignatureClaim>> find_signature(const http::RequestHead& head,
                                                                   const io::Clock& clock);

// Verifies the signature with the secret. kPermissionDenied on a mismatch.
[[nodiscard]] Status check_signature(const http::RequestHead& head, const SignatureClaim& claim,
                                     std::string_view secret);

// Keeps a signed request from being repurposed: kPermissionDenied for an unsigned header that would
// change what the request does.
[[nodiscard]] Status check_signed_headers(const http::Headers& headers,
                                          const std::vector<std::string>& signed_names);

// The same for the x-amz- headers that stand for Google's.
[[nodiscard]] Status check_signed_twins(const http::Headers& headers,
                                        const std::vector<std::string>& signed_names);
// Their error. what: "The header x-goog-acl".
[[nodiscard]] Error not_signed(const std::string& what);

// The unverified signature of a form's policy, parsed from the form's fields.
struct FormClaim {
  const SignatureScheme* scheme = nullptr;
  sigv4::Credential credential;
  std::string signature;
};
[[nodiscard]] Result<std::optional<FormClaim>> find_signature(
    const form_upload::FormFields& form_fields);
[[nodiscard]] Status check_signature(std::string_view policy, const FormClaim& claim,
                                     std::string_view secret);

// The query of a URL as Google's schemes sign it.
[[nodiscard]] std::string query_without_signature(std::string_view raw_query);

}  // namespace strata::gcs
