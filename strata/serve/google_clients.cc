// Builds the options of Google's authenticator from the server's options and account files.
#include "strata/serve/google_clients.h"

#include "common/base/parse.h"

namespace strata::app {
namespace {

// The identity of clients without credentials. The built-in keys are public, so with them anyone
// could sign as the owner anyway.
gcs::AuthenticatorOptions gcs_clients(const ServeOptions& options, const Credentials& credentials) {
  gcs::AuthenticatorOptions clients;
  if (!credentials.trusts(options.gcs_clients)) return clients;
  clients.local.key = credentials.user;
  // For a container whose ports only its host can reach: those clients have non-local addresses.
  clients.local.anywhere = options.weak_credentials_anywhere;
  for (const std::string& name : options.domains)
    clients.local.domains.push_back(ascii_lower(name));
  return clients;
}

}  // namespace

Result<gcs::AuthenticatorOptions> google_clients(const ServeOptions& options,
                                                 const Credentials& credentials,
                                                 io::FileSystem& files) {
  gcs::AuthenticatorOptions clients = gcs_clients(options, credentials);
  clients.owner_key = credentials.user;
  const bool named = !options.google_accounts.empty();
  Result<gcs::ServiceAccounts> accounts = gcs::read_service_accounts(
      files, named ? options.google_accounts : io::join_path(options.data, "google-accounts"));
  if (!named && !accounts.ok() && accounts.error().code == Code::kNotFound) return clients;
  TRY_ASSIGN(clients.service_accounts, std::move(accounts));
  return clients;
}

}  // namespace strata::app
