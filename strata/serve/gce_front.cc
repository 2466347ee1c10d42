#include "strata/serve/gce_front.h"

#include <utility>

#include "strata/serve/google_clients.h"
#include "strata/serve/ports.h"

namespace strata::roof {

Result<std::unique_ptr<GceFront>> GceFront::open(const ServeOptions& options,
                                                 const Credentials& credentials,
                                                 const Ground& ground, http::ServerLimits limits,
                                                 const tls::CurrentContext* tls) {
  TRY_ASSIGN(std::optional<async::Listener> listener,
             listen_if_free(options.gce, options.gce_given, "gce"));
  if (!listener) return std::unique_ptr<GceFront>();
  TRY_ASSIGN(gcs::AuthenticatorOptions clients, google_clients(options, credentials, ground.files));
  std::unique_ptr<GceFront> front(new GceFront());
  front->handler_ =
      std::make_unique<cloud::GceHandler>(ground.parts, std::move(clients), options.region);
  front->server_ = std::make_unique<front::WebServer>("gce", ground.loops, std::move(*listener),
                                                      *front->handler_, ground.registry, limits,
                                                      front::WebServer::More{.tls = tls});
  return front;
}

}  // namespace strata::roof
