// Who asks. A signature by an access key is checked; nothing else proves anything.
//
// Google's libraries send no credentials to an emulator, or a token. One that a service account
// signed itself is checked if the server has its key; the others only Google can check.
// Where the server's own keys are the built-in ones, which everybody knows, such a client could
// sign as the owner just as well: it is the owner, if it is on this machine. Elsewhere a token is
// refused, and who sends none is anonymous, as on S3.
//
// Thread rule: any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/access/credentials.h"
#include "common/base/result.h"
#include "common/http/message.h"
#include "common/io/clock.h"
#include "objstore/forms/form_upload.h"
#include "objstore/gcs/request/service_accounts.h"
#include "objstore/gcs/request/signed_url.h"

namespace strata::gcs {

struct AuthenticatorOptions {
  // The access key of whom clients without credentials stand for. Empty: for nobody.
  std::string open_key;
  // They may come from other machines: for containers, whose clients come from outside.
  bool open_anywhere = false;
  // Service accounts whose keys this server has. They stand for the owner of this access key.
  ServiceAccounts service_accounts{};
  std::string owner_key{};
};

struct Identity {
  access::Caller caller;
  std::optional<std::string> body_sha256;  // raw: what was signed of the body
};

class Authenticator {
 public:
  // Both outlive this.
  Authenticator(const access::CredentialSource& credentials, const io::Clock& clock,
                AuthenticatorOptions options)
      : credentials_(credentials), clock_(clock), options_(std::move(options)) {}

  [[nodiscard]] Result<Identity> identify(const http::RequestHead& head,
                                          std::string_view peer) const;

  // Who signed the policy of a form. `sender`: of the request; whoever may do without a signature
  // may have one that cannot be checked.
  [[nodiscard]] Result<access::Caller> signer_of(const forms::FormFields& fields,
                                                 const access::Caller& sender) const;

 private:
  // Whose signature it is; nullopt: of somebody whose key is not known. kPermissionDenied for one
  // that is wrong.
  [[nodiscard]] Result<std::optional<access::Caller>> caller_of(const UrlClaim& url) const;
  // The same of a token.
  [[nodiscard]] Result<std::optional<access::Caller>> bearer(std::string_view authorization) const;

  const access::CredentialSource& credentials_;
  const io::Clock& clock_;
  const AuthenticatorOptions options_;
};

}  // namespace strata::gcs
