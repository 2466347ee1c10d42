#include "strata/serve/azure_front.h"

#include <utility>

#include "common/io/text_file.h"
#include "objstore/azure/azure_handler.h"
#include "strata/serve/ports.h"

namespace strata::roof {

namespace {

// Everybody knows the key of the development account, as everybody knows the built-in credentials.
azure::AuthenticatorOptions azure_clients(const ServeOptions& options,
                                          const Credentials& credentials) {
  azure::AuthenticatorOptions clients;
  if (!credentials.trusts(options.azure_clients)) return clients;
  clients.open_key = credentials.user;
  // In a container whose ports only this machine reaches, its programs come from outside.
  clients.open_anywhere = options.weak_credentials_anywhere;
  return clients;
}

constexpr std::string_view kTokenKeyFile = "azure-token-key.pem";

// The key that signs tokens, in the data folder; there need not be one.
Result<std::shared_ptr<const azure::TokenCheck>> read_token_key(io::FileSystem& files,
                                                                const std::string& data) {
  const std::string path = io::join_path(data, kTokenKeyFile);
  const Result<std::string> pem = io::read_text_file(files, path, crypto::kPemBytesMax);
  if (!pem.ok()) {
    if (pem.error().code != Code::kNotFound) return pem.error();
    return std::shared_ptr<const azure::TokenCheck>();
  }
  Result<crypto::RsaKey> key = crypto::RsaKey::parse(*pem);
  if (!key.ok()) return std::move(key).error().with_context(path);
  return std::make_shared<const azure::TokenCheck>(std::move(*key));
}

}  // namespace

Result<std::unique_ptr<AzureFront>> AzureFront::open(const ServeOptions& options,
                                                     const Credentials& credentials, Ground ground,
                                                     http::ServerLimits limits,
                                                     const tls::CurrentContext* tls) {
  TRY_ASSIGN(std::optional<async::Listener> listener,
             listen_if_free(options.azure, options.azure_given, "azure"));
  if (!listener) return std::unique_ptr<AzureFront>();
  azure::Config config;
  config.region = options.region;
  config.clients = azure_clients(options, credentials);
  TRY_ASSIGN(config.clients.tokens, read_token_key(ground.files, options.data));
  config.keys = &ground.objects.keys();
  config.memory = &ground.memory;
  std::unique_ptr<AzureFront> front(new AzureFront());
  front->handler_ =
      std::make_unique<azure::AzureHandler>(ground.objects.objects(), ground.objects.directory(),
                                            std::move(config), ground.clock, ground.random);
  front->server_ = std::make_unique<front::WebServer>("azure", ground.loops, std::move(*listener),
                                                      *front->handler_, ground.registry, limits,
                                                      front::WebServer::More{.tls = tls});
  return front;
}

}  // namespace strata::roof
