// Serves the health and metrics paths, under Strata's and MinIO's names.
#include "strata/control/admin_api.h"

#include <fmt/format.h>

#include <functional>

#include "common/base/escape.h"
#include "common/base/strings.h"

namespace strata::app {

class AdminApi::Handler final : public gateway::Handler {
 public:
  Handler(gateway::Request& request, const AdminApi& admin)
      : gateway::Handler(request, gateway::kAdminApi), admin_(admin) {}

  async::Task<Status> identify() override {
    route_ = find_route(request_.head.path);
    request_.summary.operation = route_ == nullptr ? "NotFound"
                                 : reads()         ? route_->name
                                                   : "MethodNotAllowed";
    request_.is_public = true;
    co_return Status();
  }

  gateway::ResponseTask run() override {
    if (route_ == nullptr) {
      co_return plain(404, "not found: /health/live, /health/ready and /metrics are served here\n");
    }
    if (reads()) co_return std::invoke(route_->respond, this);
    gateway::Response response = plain(405, "use GET\n");
    response.head.headers.add("allow", "GET, HEAD");
    co_return std::move(response);
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return {503, code_name(error.code), error.message};
  }
  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    return plain(error.status,
                 fmt::format("{} {} (request {})\n", error.status, error.message, request_.id));
  }

 private:
  static constexpr std::string_view kReadable = "/minio/health/cluster/read";

  struct Route {
    const char* name;
    gateway::Response (Handler::*respond)() const;
    std::string_view paths;  // separated by spaces
  };

  static const Route* find_route(std::string_view path) {
    static constexpr Route kRoutes[] = {
        {"HealthLive", &Handler::liveness_response, "/health/live /minio/health/live"},
        {"HealthReady", &Handler::readiness_response,
         "/health /health/ready /minio/health/ready /minio/health/cluster"},
        {"HealthReady", &Handler::readiness_response, kReadable},
        {"Metrics", &Handler::metrics_response, "/metrics"}};
    if (path.starts_with("/minio/v2/metrics/")) path = "/metrics";
    for (const Route& route : kRoutes) {
      if (has_word(route.paths, path)) return &route;
    }
    return nullptr;
  }

  [[nodiscard]] bool reads() const { return is_one_of(request_.head.method, {"GET", "HEAD"}); }

  static gateway::Response plain(int status, std::string text) {
    return gateway::text_response(status, "text/plain; charset=utf-8", std::move(text));
  }

  [[nodiscard]] gateway::Response liveness_response() const { return plain(200, "live\n"); }

  [[nodiscard]] gateway::Response metrics_response() const {
    return gateway::text_response(200, "text/plain; version=0.0.4; charset=utf-8",
                                  admin_.registry_.render());
  }

  [[nodiscard]] gateway::Response readiness_response() const {
    const std::string_view path = request_.head.path;
    const Readiness state = admin_.readiness_();
    std::string text = state.why + "\n";
    // MinIO's routes are also served on the S3 port, where file paths must not be disclosed.
    if (!path.starts_with("/minio/")) {
      for (const std::string& drive : state.drives_away) text += escape_text(drive) + "\n";
      for (const std::string& volume : state.volumes_failed) text += escape_text(volume) + "\n";
    }
    return plain((path == kReadable ? state.readable : state.ready) ? 200 : 503, std::move(text));
  }

  const AdminApi& admin_;
  const Route* route_ = nullptr;
};

std::unique_ptr<gateway::Handler> AdminApi::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::app
