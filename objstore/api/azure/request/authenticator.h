// Authenticates Azure requests by account key, shared access signature (SAS) or bearer token. A
// request with none of them is anonymous.
//
// An Azure account maps to an access key of this server: the account name is the access key, and
// the account key is the secret in base64. If local clients are trusted, the development account
// (whose key is published in Azure's documentation and SDKs) acts as the owner.
//
// Thread rule: any thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/auth/access/credentials.h"
#include "common/base/result.h"
#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/azure/request/bearer_token.h"
#include "objstore/api/azure/request/shared_access.h"
#include "objstore/api/azure/request/target.h"
#include "objstore/api/shared/local_program.h"

namespace strata::azure {

inline constexpr std::string_view kDevelopmentAccount = "devstoreaccount1";

struct AuthenticatorOptions {
  api::LocalPrograms local{};  // the development account's identity and allowed clients
  // Verifies bearer tokens; may be null.
  std::shared_ptr<const TokenVerifier> tokens{};
  bool oauth_basic = false;  // the tokens of local clients need no signature
};

struct Identity {
  access::Caller caller;
  std::optional<SasToken> sas;       // the limits of a SAS; absent: the caller's full permissions
  bool signed_with_slashes = false;  // the SAS covers only with_slashes() of the name
  std::optional<TokenHolder> token{};

  [[nodiscard]] bool has_unverified_token() const noexcept { return token && !token->verified; }
};

class Authenticator {
 public:
  // Both outlive this.
  Authenticator(const access::CredentialSource& credentials, const io::Clock& clock,
                AuthenticatorOptions options)
      : credentials_(credentials), clock_(clock), options_(std::move(options)) {}

  // Like parse_target, but resolves ambiguous host names by looking up accounts: SERVICE.blob.svc
  // is a Kubernetes name, whereas devstoreaccount1.localhost names an account.
  [[nodiscard]] Result<Target> locate(std::string_view host, std::string_view raw_path) const;

  [[nodiscard]] Result<Identity> identify(const http::RequestHead& head, const Target& target,
                                          const gateway::Parameters& query) const;
  // Authenticates by the SAS in `query` alone, which may come from the URL of a source.
  [[nodiscard]] Result<Identity> identify_url(const http::RequestHead& head, const Target& target,
                                              const gateway::Parameters& query) const;
  [[nodiscard]] bool checks_tokens() const noexcept {
    return options_.tokens != nullptr || options_.oauth_basic;
  }
  // Why this client may not use the development account; empty for other accounts.
  [[nodiscard]] std::string why_unknown(const std::string& name,
                                        const http::RequestHead& head) const;

  // An account and its signing keys.
  struct Account {
    access::Caller caller;
    std::vector<std::string> keys;  // raw
  };
  // nullopt if the account does not exist or this client may not use it.
  [[nodiscard]] std::optional<Account> find_account(const std::string& name,
                                                    const http::RequestHead& head) const;

 private:
  [[nodiscard]] bool trusts_claims(const http::RequestHead& head) const;
  [[nodiscard]] Result<Identity> identify_token(const http::RequestHead& head, const Target& target,
                                                std::string_view token) const;

  // A SAS with `sduoid` holds only together with that user's token.
  [[nodiscard]] Status check_delegated_user(const http::RequestHead& head, const Target& target,
                                            const gateway::Parameters& query) const;

  const access::CredentialSource& credentials_;
  const io::Clock& clock_;
  const AuthenticatorOptions options_;
};

}  // namespace strata::azure
