// Builds the details of a SignatureDoesNotMatch error, for the client to compare with its own
// input. All of the data comes from the request itself.
#include "common/base/codec/text.h"
#include "objstore/api/s3/request/authenticator.h"

namespace strata::s3 {
namespace {

// Adds a text and its hex dump ("41 57 53"), which shows the bytes that XML cannot carry.
void add_with_bytes(ErrorDetails& details, std::string_view name, std::string_view bytes_name,
                    const std::string& text) {
  const std::string hex = codec::to_hex(std::string_view(text));
  std::string bytes;
  for (size_t at = 0; at < hex.size(); at += 2) bytes.append(at == 0 ? "" : " ").append(hex, at, 2);
  details.emplace_back(name, text);
  details.emplace_back(bytes_name, std::move(bytes));
}

}  // namespace

Authenticator::SignedText Authenticator::signed_text_of(const form_upload::FormFields& form) {
  const bool version2 = form.find("awsaccesskeyid") != nullptr;
  const std::string_view credential = form.get("x-amz-credential");
  SignedText text;
  text.access_key =
      version2 ? form.get("awsaccesskeyid") : credential.substr(0, credential.find('/'));
  text.signature = form.get(version2 ? "signature" : "x-amz-signature");
  text.string_to_sign = form.get("policy");
  return text;
}

ErrorDetails Authenticator::explain(std::string_view code, const ParsedRequest& request,
                                    const form_upload::FormUpload* form) const {
  const bool mismatch = code == code::kSignatureDoesNotMatch;
  if (!mismatch && code != code::kInvalidAccessKeyId) return {};
  const Result<Mechanism> mechanism = mechanism_of(request);
  if (!mechanism.ok()) return {};
  const bool version2 = *mechanism == Mechanism::kHeaderV2 || *mechanism == Mechanism::kQueryV2;
  const Result<SignedText> text = form != nullptr ? signed_text_of(form->form_fields())
                                  : version2      ? signed_text_v2(request, *mechanism)
                                                  : signed_text_v4(request, *mechanism);
  if (!text.ok()) return {};
  ErrorDetails details;
  details.emplace_back("AWSAccessKeyId", text->access_key);
  if (!mismatch) return details;
  details.emplace_back("SignatureProvided", text->signature);
  add_with_bytes(details, "StringToSign", "StringToSignBytes", text->string_to_sign);
  if (!text->canonical_request.empty()) {
    add_with_bytes(details, "CanonicalRequest", "CanonicalRequestBytes", text->canonical_request);
  }
  return details;
}

}  // namespace strata::s3
