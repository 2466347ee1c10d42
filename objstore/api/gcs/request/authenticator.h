// Authenticates GCS requests by an HMAC key or by a known service account's key.
//
// Google's libraries send an emulator either no credentials or a token. A token that a service
// account signed itself is verified if the server has its key; only Google can verify others. While
// the server uses its publicly known built-in keys, such a client could just as well sign as the
// owner, so it is treated as the owner if it is on this machine. Otherwise its token is refused,
// and a client without one is anonymous, as on S3.
//
// Thread rule: any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/auth/access/credentials.h"
#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/form_upload/form_upload.h"
#include "objstore/api/gcs/request/service_accounts.h"
#include "objstore/api/gcs/request/signed_url.h"
#include "objstore/api/shared/local_program.h"

namespace strata::gcs {

struct AuthenticatorOptions {
  api::LocalPrograms local{};
  // Service accounts whose keys this server has. They stand for the owner of this access key.
  ServiceAccounts service_accounts{};
  std::string owner_key{};
  bool version2_headers = false;  // whether signatures of Version 2 count in headers too
};

struct Identity {
  access::Caller caller;
  std::optional<std::string> body_sha256;  // the raw body hash that the signature covers
  std::string hint;             // why an anonymous caller was not taken for a local program
  std::string service_account;  // from the token or URL; unverified for a local program
  bool local = false;           // taken for a program on this machine
  // Where the credentials were sent, for policy conditions.
  enum class Proof { kHeader, kUrl, kForm } proof = Proof::kHeader;
  bool version_2 = false;
  bool as_for_s3 = false;                 // by a scheme that the S3 port takes too
  std::optional<io::WallTime> signed_at;  // of a URL
};

class Authenticator {
 public:
  // Both outlive this.
  Authenticator(const access::CredentialSource& credentials, const io::Clock& clock,
                AuthenticatorOptions options)
      : credentials_(credentials), clock_(clock), options_(std::move(options)) {}

  // bucket_in_host: the bucket that the request acts on, if its host names that.
  [[nodiscard]] Result<Identity> identify(const http::RequestHead& head,
                                          std::string_view bucket_in_host = {}) const;

  // Whether the request has its rights from a signed URL alone. A local program is the owner
  // without one.
  [[nodiscard]] bool relies_on_url(const Identity& identity, const http::RequestHead& head) const;

  // Returns the signer of a form's policy. If the request's `sender` needs no signature, an
  // unverifiable one is accepted.
  [[nodiscard]] Result<access::Caller> signer_of(const form_upload::FormFields& form_fields,
                                                 const access::Caller& sender) const;

 private:
  // Returns the signer; nullopt if its key is unknown, kPermissionDenied if the signature is wrong.
  [[nodiscard]] Result<std::optional<access::Caller>> caller_of(const UrlClaim& url) const;
  // The same for a bearer token.
  [[nodiscard]] Result<std::optional<access::Caller>> bearer(std::string_view authorization) const;

  const access::CredentialSource& credentials_;
  const io::Clock& clock_;
  const AuthenticatorOptions options_;
};

}  // namespace strata::gcs
