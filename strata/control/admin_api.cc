// Serves the health and metrics paths, under Strata's and MinIO's names.
#include "strata/control/admin_api.h"

#include <fmt/format.h>

#include "common/base/escape.h"

namespace strata::app {

class AdminApi::Handler final : public gateway::Handler {
 public:
  Handler(gateway::Request& request, const AdminApi& admin)
      : gateway::Handler(request, gateway::kAdminApi), admin_(admin) {}

  async::Task<Status> identify() override {
    const std::string_view path = request_.head.path;
    const bool ready = path == "/health/ready" || path == "/health" ||
                       path == "/minio/health/ready" || path == "/minio/health/cluster" ||
                       path == kReadable;
    std::string_view& operation = request_.summary.operation;
    operation = "NotFound";
    if (path == "/health/live" || path == "/minio/health/live") operation = "HealthLive";
    if (ready) operation = "HealthReady";
    if (path == "/metrics" || path.starts_with("/minio/v2/metrics/")) operation = "Metrics";
    const bool reads = request_.head.method == "GET" || request_.head.method == "HEAD";
    if (!reads && operation != "NotFound") operation = "MethodNotAllowed";
    request_.is_public = true;
    co_return Status();
  }

  gateway::ResponseTask run() override {
    const std::string_view operation = request_.summary.operation;
    if (operation == "HealthLive") co_return plain(200, "live\n");
    if (operation == "HealthReady") co_return readiness_response();
    if (operation == "Metrics") {
      co_return gateway::text_response(200, "text/plain; version=0.0.4; charset=utf-8",
                                       admin_.registry_.render());
    }
    if (operation == "NotFound") {
      co_return plain(404, "not found: /health/live, /health/ready and /metrics are served here\n");
    }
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

  static gateway::Response plain(int status, std::string text) {
    return gateway::text_response(status, "text/plain; charset=utf-8", std::move(text));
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
};

std::unique_ptr<gateway::Handler> AdminApi::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::app
