#include "strata/serve/gcs_front.h"

#include <utility>

#include "objstore/gcs/gcs_handler.h"
#include "strata/serve/google_clients.h"
#include "strata/serve/ports.h"

namespace strata::roof {

Result<std::unique_ptr<GcsFront>> GcsFront::open(const ServeOptions& options,
                                                 const Credentials& credentials, Ground ground,
                                                 http::ServerLimits limits,
                                                 const tls::CurrentContext* tls) {
  TRY_ASSIGN(std::optional<async::Listener> listener,
             listen_if_free(options.gcs, options.gcs_given, "gcs"));
  if (!listener) return std::unique_ptr<GcsFront>();
  gcs::Config config;
  config.region = options.region;
  TRY_ASSIGN(config.clients, google_clients(options, credentials, ground.files));
  config.session_secret = "sessions of uploads " + credentials.password;
  config.keys = &ground.objects.keys();
  config.memory = &ground.memory;
  config.secrets = &ground.random;
  std::unique_ptr<GcsFront> front(new GcsFront());
  front->handler_ = std::make_unique<gcs::GcsHandler>(
      ground.objects.objects(), ground.objects.directory(), std::move(config), ground.clock);
  front->server_ = std::make_unique<front::WebServer>("gcs", ground.loops, std::move(*listener),
                                                      *front->handler_, ground.registry, limits,
                                                      front::WebServer::More{.tls = tls});
  TRY_ASSIGN(listener, listen_if_free(options.gcs_plain, true, "gcs"));
  if (listener) {
    front->plain_server_ = std::make_unique<front::WebServer>(
        "gcs_plain", ground.loops, std::move(*listener), *front->handler_, ground.registry, limits);
  }
  return front;
}

void GcsFront::start() {
  server_->start();
  if (plain_server_) plain_server_->start();
}

void GcsFront::stop(Deadline deadline) {
  server_->stop(deadline);
  if (plain_server_) plain_server_->stop(deadline);
}

}  // namespace strata::roof
