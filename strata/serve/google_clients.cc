#include "strata/serve/google_clients.h"

#include "common/base/parse.h"
#include "common/io/text_file.h"

namespace strata::roof {
namespace {

// Whom clients without credentials stand for. Whoever knows the built-in keys, and everybody does,
// could sign as the owner.
gcs::AuthenticatorOptions gcs_clients(const ServeOptions& options, const Credentials& credentials) {
  gcs::AuthenticatorOptions clients;
  if (!credentials.trusts(options.gcs_clients)) return clients;
  clients.local.key = credentials.user;
  // In a container whose ports only this machine reaches, its programs come from outside.
  clients.local.anywhere = options.weak_credentials_anywhere;
  for (const std::string& name : options.domains)
    clients.local.domains.push_back(ascii_lower(name));
  return clients;
}

constexpr std::string_view kAccountsFolder = "google-accounts";
constexpr size_t kAccountsMax = 100;
constexpr size_t kKeyFileBytesMax = 64 * kKiB;

// The key files in a folder of the data folder; there need not be any.
Result<gcs::ServiceAccounts> read_accounts(io::FileSystem& files, const std::string& data) {
  gcs::ServiceAccounts accounts;
  const std::string folder = io::join_path(data, kAccountsFolder);
  const Result<std::vector<std::string>> names = files.list(folder);
  if (!names.ok()) {
    if (names.error().code == Code::kNotFound) return accounts;
    return names.error();
  }
  for (const std::string& name : *names) {
    if (!name.ends_with(".json")) continue;
    const std::string path = io::join_path(folder, name);
    if (accounts.size() == kAccountsMax) {
      return Error(Code::kTooLarge, folder + " has more than 100 accounts");
    }
    TRY_ASSIGN(const std::string text, io::read_text_file(files, path, kKeyFileBytesMax));
    const Status added = gcs::add_service_account(text, accounts);
    if (!added.ok()) return added.error().with_context(path);
  }
  return accounts;
}

}  // namespace

Result<gcs::AuthenticatorOptions> google_clients(const ServeOptions& options,
                                                 const Credentials& credentials,
                                                 io::FileSystem& files) {
  gcs::AuthenticatorOptions clients = gcs_clients(options, credentials);
  clients.owner_key = credentials.user;
  TRY_ASSIGN(clients.service_accounts, read_accounts(files, options.data));
  return clients;
}

}  // namespace strata::roof
