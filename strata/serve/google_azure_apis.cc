// Creates the Cloud Storage, Azure Blob and Compute Engine protocols with their authenticators.
#include "strata/serve/google_azure_apis.h"

#include "common/base/parse.h"
#include "common/runtime/io/text_file.h"
#include "objstore/api/azure/azure_protocol.h"
#include "objstore/api/gcs/gcs_protocol.h"
#include "objstore/api/gcs/request/authenticator.h"
#include "objstore/api/s3/request/parsed_request.h"

namespace strata::app {
namespace {

constexpr std::string_view kTokenKeyFile = "azure-token-key.pem";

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

Result<gcs::AuthenticatorOptions> google_clients(const ServeOptions& options,
                                                 const Credentials& credentials,
                                                 io::FileSystem& files) {
  gcs::AuthenticatorOptions clients = gcs_clients(options, credentials);
  clients.owner_key = credentials.user;
  clients.version2_headers = options.sigv2 == SignatureV2::kOn;
  const bool named = !options.google_accounts.empty();
  Result<gcs::ServiceAccounts> accounts = gcs::read_service_accounts(
      files, named ? options.google_accounts : io::join_path(options.data, "google-accounts"));
  if (!named && !accounts.ok() && accounts.error().code == Code::kNotFound) return clients;
  TRY_ASSIGN(clients.service_accounts, std::move(accounts));
  return clients;
}

Result<azure::Config> azure_config(const ServeOptions& options, const Credentials& credentials,
                                   io::FileSystem& files) {
  azure::Config config;
  config.account.hierarchical = options.azure_hns;
  config.account.versioning = options.azure_versioning;
  config.clients.oauth_basic = options.azure_oauth_basic;
  // The development account's key is public, like the built-in credentials.
  if (credentials.trusts(options.azure_clients)) config.clients.local.key = credentials.user;
  config.clients.local.anywhere = options.weak_credentials_anywhere;
  config.clients.local.domains = options.domains;
  // The token signing key is optional, unless the option names a file.
  const bool named = !options.azure_token_key.empty();
  const std::string path =
      named ? options.azure_token_key : io::join_path(options.data, kTokenKeyFile);
  const Result<std::string> pem = io::read_text_file(files, path, crypto::kPemBytesMax);
  if (!named && !pem.ok() && pem.error().code == Code::kNotFound) return config;
  if (!pem.ok()) return pem.error();
  Result<crypto::RsaKey> key = crypto::RsaKey::parse(*pem);
  if (!key.ok()) return std::move(key).error().with_context(path);
  config.clients.tokens = std::make_shared<const azure::TokenVerifier>(std::move(*key));
  return config;
}

}  // namespace

Result<GoogleAzureApis> GoogleAzureApis::open(const ServeOptions& options,
                                              const Credentials& credentials, Deps deps) {
  GoogleAzureApis self;
  if (options.azure) {
    TRY_ASSIGN(azure::Config config, azure_config(options, credentials, deps.files));
    self.azure =
        std::make_unique<azure::AzureProtocol>(deps.objects, std::move(config), deps.random);
  }
  if (!options.gcs && !options.gce) return self;
  gcs::Config config;
  TRY_ASSIGN(config.clients, google_clients(options, credentials, deps.files));
  if (options.gce) {
    self.gce = deps.disks.compute_engine(gcs::authenticate_for(deps.objects, config.clients),
                                         deps.objects.memory);
  }
  config.session_secret = "sessions of uploads " + credentials.password;
  config.secrets = &deps.random;
  std::vector<std::string> domains = options.domains;
  for (std::string& name : domains) name = ascii_lower(name);
  config.s3_bucket_of_host = [domains](std::string_view host) {
    return s3::bucket_of_host(host, domains);
  };
  if (options.gcs) self.gcs = std::make_unique<gcs::GcsProtocol>(deps.objects, std::move(config));
  return self;
}

}  // namespace strata::app
