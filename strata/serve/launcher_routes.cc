// Collects the settings for clients, and turns a request to stop into the server's own SIGTERM.
#include "strata/serve/launcher_routes.h"

#include <unistd.h>

#include <csignal>

#include "common/base/strings.h"
#include "strata/routes/launchers.h"

namespace strata::app {
namespace {

routes::ClientSettings client_settings(const ServeOptions& options, const BannerInfo& info) {
  routes::ClientSettings out;
  const auto add = [&](const char* name, const char* scheme, const std::optional<HostPort>& bound) {
    if (!bound) return;
    const std::string address = reachable(*bound);
    const std::string public_url = options.public_url(name);
    out.urls[name] = public_url.empty() ? scheme + address : public_url;
    const Result<HostPort> parts = parse_host_port(address);
    if (parts.ok() && !is_one_of(parts->host, out.hosts)) out.hosts.push_back(parts->host);
  };
  const char* const web = info.s3_tls ? "https://" : "http://";
  add("s3", web, info.s3);
  add("gcs", web, info.gcs);
  add("azure", web, info.azure);
  add("gce", web, info.gce);
  add("nbd", info.nbd_tls == nbd::TlsMode::kRequired ? "nbds://" : "nbd://", info.nbd);
  out.region = info.region;
  out.any_region = info.any_region;
  out.access_key = info.credentials.user;
  out.secret_key = info.credentials.password;
  out.google_needs_key = !info.google_open;
  return out;
}

}  // namespace

void add_launcher_routes(gateway::Router& router, Runtime& runtime, const Server& server) {
  router.add(routes::kGetClientSettings,
             [&] { return client_settings(runtime.options, server.banner_info()); });
  router.add(routes::kStopServer, [&runtime] {
    // A second signal would abort the requests in flight.
    if (!runtime.draining.exchange(true)) kill(getpid(), SIGTERM);
    return Status();
  });
}

}  // namespace strata::app
