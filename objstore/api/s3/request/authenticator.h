// Authenticator: verifies the signatures of S3 requests. Only it can construct a VerifiedRequest,
// which every operation requires.
//
// Thread rule: verify() from any thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/auth/access/credentials.h"
#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/canonical.h"
#include "common/auth/sigv4/signing_key.h"
#include "common/gateway/protocol.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/form_upload/form_upload.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/parsed_request.h"

namespace strata::s3 {

// The seed for verifying the chunk signatures of a streamed body.
struct ChunkSeed {
  sigv4::SigningKey key{};
  std::string amz_date;
  sigv4::Scope scope;
  std::string signature;
};

// AWS's error code for a call that is signed for a service that this server lacks.
inline constexpr std::string_view kNoSuchService = "InvalidAction";

// How a request was signed.
enum class Mechanism { kAnonymous, kHeader, kQuery, kHeaderV2, kQueryV2, kForm };

// A request whose sender is known: a signature was checked, or there was none and the caller is
// anonymous. Its body is not checked yet (see upload_body.h).
class VerifiedRequest {
 public:
  [[nodiscard]] const ParsedRequest& parsed() const noexcept { return parsed_; }
  [[nodiscard]] const http::RequestHead& head() const noexcept { return parsed_.head(); }
  [[nodiscard]] const http::Headers& headers() const noexcept { return parsed_.headers(); }
  [[nodiscard]] const Query& query() const noexcept { return parsed_.query(); }
  [[nodiscard]] const std::string& bucket() const noexcept { return parsed_.bucket(); }
  [[nodiscard]] const std::string& key() const noexcept { return parsed_.key(); }
  [[nodiscard]] const access::Caller& caller() const noexcept { return caller_; }
  [[nodiscard]] const sigv4::Payload& payload() const noexcept { return payload_; }
  // The region in the signature; empty if unsigned or the signature has none.
  [[nodiscard]] const std::string& signed_region() const noexcept { return signed_region_; }
  // Present when the payload's chunks are signed.
  [[nodiscard]] const std::optional<ChunkSeed>& chunk_seed() const noexcept { return chunk_seed_; }
  [[nodiscard]] Mechanism mechanism() const noexcept { return mechanism_; }
  // The form of a PostObject, whose file is the body; otherwise null. It outlives the request.
  [[nodiscard]] form_upload::FormUpload* form() const noexcept { return form_; }
  // The same sender's request for another key of the bucket. It is not authorized yet.
  [[nodiscard]] VerifiedRequest for_key(std::string other_key, http::Headers its_headers) const {
    VerifiedRequest other = *this;
    other.parsed_ = ParsedRequest::of_form(parsed_, std::move(other_key), std::move(its_headers));
    return other;
  }

 private:
  friend class Authenticator;
  explicit VerifiedRequest(ParsedRequest&& parsed) : parsed_(std::move(parsed)) {}

  ParsedRequest parsed_;
  access::Caller caller_;
  sigv4::Payload payload_;
  std::string signed_region_;
  std::optional<ChunkSeed> chunk_seed_;
  Mechanism mechanism_ = Mechanism::kAnonymous;
  form_upload::FormUpload* form_ = nullptr;
};

struct AuthenticatorOptions {
  std::string region;
  bool version2 = false;          // accept Signature Version 2
  bool version2_in_urls = false;  // accept it in URLs and forms only
  bool any_region = false;        // whether signatures may name another region
  // The owner's access key, if its secret is not checked: a request with this key or an unknown one
  // acts as the owner. Empty: every signature is checked. Only for servers that other machines
  // cannot reach.
  std::string open_key{};
  // With open_key: the root of the account that a key of twelve digits stands for.
  std::function<access::Caller(const std::string& account)> root_of{};
  bool strict = false;  // see Checks::kStrict
};

class Authenticator {
 public:
  // credentials and clock outlive this.
  Authenticator(const access::CredentialSource& credentials, const io::Clock& clock,
                AuthenticatorOptions options)
      : credentials_(credentials), clock_(clock), options_(std::move(options)) {}

  // Errors carry S3's code or one of sigv4's reasons; see errors.cc for what each becomes.
  [[nodiscard]] Result<VerifiedRequest> verify(ParsedRequest request);

  // The same for a form: the signature is over its policy, and the policy must allow its fields.
  // `request`: from request_of_form() in post_object.h. The form outlives the result.
  [[nodiscard]] Result<VerifiedRequest> verify_form(ParsedRequest request,
                                                    form_upload::FormUpload& form);

  // Verifies an IAM or STS call whose body has been read; body_sha256 is its digest in lower-case
  // hex. Version 4 only, in the header or the URL. An unsigned call is anonymous.
  [[nodiscard]] Result<access::Caller> verify_query_call(const ParsedRequest& request,
                                                         std::string_view body_sha256);

  // Verifies a call whose credential scope names `service`. Version 4 only, and every
  // x-amz-* header must be signed. may_be_unsigned: whether an unsigned payload is allowed.
  [[nodiscard]] Result<gateway::Sender> verify_service_call(const http::RequestHead& head,
                                                            std::string_view service,
                                                            std::string_view body,
                                                            bool may_be_unsigned);

  // Makes an unsigned request the owner's. Needs an open key, with which anybody could sign it.
  void treat_as_owners(VerifiedRequest& request) const;

  // Details for an error from verify() or verify_form(): the unknown key, or the strings that were
  // signed. form: null if the request has none.
  [[nodiscard]] ErrorDetails explain(std::string_view code, const ParsedRequest& request,
                                     const form_upload::FormUpload* form) const;

 private:
  struct Claim;
  struct SignedText {
    std::string access_key;
    std::string signature;
    std::string string_to_sign;
    std::string canonical_request;  // of Version 4, outside forms
  };
  [[nodiscard]] static SignedText signed_text_of(const form_upload::FormFields& form);
  [[nodiscard]] Result<SignedText> signed_text_v2(const ParsedRequest& request,
                                                  Mechanism mechanism) const;
  [[nodiscard]] Result<SignedText> signed_text_v4(const ParsedRequest& request,
                                                  Mechanism mechanism) const;
  [[nodiscard]] Result<Mechanism> mechanism_of(const ParsedRequest& request) const;
  // payload_hash: stands in for x-amz-content-sha256; if empty, that header is required.
  [[nodiscard]] Status header_claim(const ParsedRequest& request, Claim& claim,
                                    std::string_view payload_hash = {}) const;
  [[nodiscard]] Status presigned_claim(const ParsedRequest& request, Claim& claim) const;
  [[nodiscard]] Status check_scope(const sigv4::Scope& scope, std::string_view reason,
                                   std::string_view where) const;
  // ignored: x-amz-* headers that need not be signed.
  [[nodiscard]] Status check_signature(const ParsedRequest& request, const Claim& claim,
                                       const sigv4::PreparedKey& key,
                                       sigv4::IsIgnored ignored = is_unknown_header) const;
  [[nodiscard]] static bool is_unknown_header(std::string_view name);
  // Whether the key stands for the owner whatever its secret is.
  [[nodiscard]] bool is_open(std::string_view access_key) const;
  // When secrets are not checked a replay gains nothing, so clock skew is ignored.
  [[nodiscard]] bool checks_clocks() const noexcept { return options_.open_key.empty(); }
  [[nodiscard]] bool accepts_version2(bool in_header) const noexcept {
    return options_.version2 || (!in_header && options_.version2_in_urls);
  }
  // Looks up the key's credential. token: the request's session token, or null.
  [[nodiscard]] Result<std::shared_ptr<const access::Credential>> known(
      std::string_view access_key, const std::string* token) const;
  [[nodiscard]] Result<VerifiedRequest> verify_anonymous(ParsedRequest request) const;
  [[nodiscard]] Result<VerifiedRequest> verify_v4(ParsedRequest&& request, Mechanism mechanism);
  // authenticator_v2.cc
  [[nodiscard]] Result<VerifiedRequest> verify_v2(ParsedRequest request, Mechanism mechanism) const;
  // authenticator_form.cc
  [[nodiscard]] Result<access::Caller> verify_policy(const form_upload::FormFields& form_fields);
  [[nodiscard]] Result<access::Caller> verify_policy_v2(
      const form_upload::FormFields& form_fields) const;

  const access::CredentialSource& credentials_;
  const io::Clock& clock_;
  const AuthenticatorOptions options_;
  sigv4::SigningKeyCache keys_;
};

}  // namespace strata::s3
