// Authenticates form uploads: verifies the signature over the POST policy, then applies the policy.
#include "common/auth/sigv4/version2.h"
#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/form_upload/form_policy.h"
#include "objstore/api/s3/request/authentication_errors.h"
#include "objstore/api/s3/request/authenticator.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

namespace {

// A derived key is good for seven days, and so is what it signed.
constexpr std::chrono::hours kPolicyAgeMax{7 * 24};

Error missing_field(std::string_view name) {
  return invalid_argument("Bucket POST must contain a field named '" + std::string(name) +
                          "'.  If it is specified, please check the order of the fields.")
      .with(error_value::kArgument, name)
      .with(error_value::kValue, "");
}

Result<std::string_view> needed(const form_upload::FormFields& form_fields,
                                std::string_view lower_name, std::string_view name) {
  const std::string* value = form_fields.find(lower_name);
  if (value == nullptr) return missing_field(name);
  return std::string_view(*value);
}

bool has_v4_field(const form_upload::FormFields& form_fields) {
  for (const char* name : {"x-amz-algorithm", "x-amz-credential", "x-amz-signature"}) {
    if (form_fields.find(name) != nullptr) return true;
  }
  return false;
}

bool has_v2_field(const form_upload::FormFields& form_fields) {
  return form_fields.find("awsaccesskeyid") != nullptr || form_fields.find("signature") != nullptr;
}

}  // namespace

Result<access::Caller> Authenticator::verify_policy(const form_upload::FormFields& form_fields) {
  TRY_ASSIGN(const std::string_view algorithm,
             needed(form_fields, "x-amz-algorithm", "X-Amz-Algorithm"));
  TRY_ASSIGN(const std::string_view credential_text,
             needed(form_fields, "x-amz-credential", "X-Amz-Credential"));
  TRY_ASSIGN(const std::string_view date, needed(form_fields, "x-amz-date", "X-Amz-Date"));
  TRY_ASSIGN(const std::string_view signature,
             needed(form_fields, "x-amz-signature", "X-Amz-Signature"));
  if (algorithm != sigv4::kAlgorithm) {
    return invalid_argument("X-Amz-Algorithm only supports AWS4-HMAC-SHA256");
  }
  TRY_ASSIGN(const sigv4::Credential credential,
             sigv4::parse_credential(credential_text, code::kInvalidArgument));
  TRY_ASSIGN(const sigv4::Time signed_at,
             sigv4::parse_amz_date(date, credential.scope, code::kInvalidArgument));
  const sigv4::Time now = io::signer_now(clock_, signed_at);
  if (checks_clocks() && signed_at > now + sigv4::kClockSkewMax) {
    return Error(Code::kPermissionDenied, sigv4::kReasonNotYetValid,
                 "Invalid according to Policy: its date is in the future.");
  }
  if (now > signed_at + kPolicyAgeMax) {
    TRY(moto_mode::waive(Error(Code::kPermissionDenied, sigv4::kReasonExpired,
                               "Invalid according to Policy: Policy expired."),
                         "an expired presigned form"));
  }
  TRY(check_scope(credential.scope, code::kInvalidArgument,
                  "Error parsing the X-Amz-Credential field"));
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(credential.access_key, form_fields.find("x-amz-security-token")));
  const sigv4::SigningKey key =
      keys_.get(credential.access_key, owner->secret, credential.scope).key;
  if (!is_open(credential.access_key) &&
      !sigv4::signatures_equal(sigv4::sign(key, form_fields.get("policy")), signature)) {
    return signature_does_not_match();
  }
  return owner->caller;
}

Result<access::Caller> Authenticator::verify_policy_v2(
    const form_upload::FormFields& form_fields) const {
  if (!accepts_version2(false)) return version2_not_supported();
  TRY_ASSIGN(const std::string_view access_key,
             needed(form_fields, "awsaccesskeyid", "AWSAccessKeyId"));
  TRY_ASSIGN(const std::string_view signature, needed(form_fields, "signature", "Signature"));
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(access_key, form_fields.find("x-amz-security-token")));
  const std::string expected = sigv4::v2_sign(owner->secret, form_fields.get("policy"));
  if (!is_open(access_key) && !sigv4::signatures_equal(expected, signature)) {
    return signature_does_not_match();
  }
  return owner->caller;
}

Result<VerifiedRequest> Authenticator::verify_form(ParsedRequest request,
                                                   form_upload::FormUpload& form) {
  TRY_ASSIGN(const Mechanism mechanism, mechanism_of(request));
  if (mechanism != Mechanism::kAnonymous) return one_mechanism_only();
  const form_upload::FormFields& form_fields = form.form_fields();
  access::Caller caller = access::Caller::anonymous();
  const std::string* document = form_fields.find("policy");
  if (document == nullptr) {
    if (has_v4_field(form_fields) || has_v2_field(form_fields)) return missing_field("policy");
  } else {
    const bool version2 = has_v2_field(form_fields);
    if (version2 && has_v4_field(form_fields)) return one_mechanism_only();
    if (!version2 && !has_v4_field(form_fields)) {
      return access_denied();
    }
    TRY_ASSIGN(caller, version2 ? verify_policy_v2(form_fields) : verify_policy(form_fields));
    TRY_ASSIGN(const form_upload::FormPolicy policy, form_upload::FormPolicy::parse(*document));
    const auto signed_at = codec::parse_iso8601_basic(form_fields.get("x-amz-date"));
    const io::WallTime now = io::signer_now(clock_, signed_at, *document);
    TRY(policy.check(form_fields, request.bucket(), request.key(), now));
    if (policy.size_range()) {
      form.limit_file(policy.size_range()->bytes_min, policy.size_range()->bytes_max);
    }
  }
  VerifiedRequest verified(std::move(request));
  verified.mechanism_ = Mechanism::kForm;
  verified.caller_ = std::move(caller);
  verified.form_ = &form;
  return verified;
}

}  // namespace strata::s3
