// Serves the health and metrics paths, under Strata's and MinIO's names.
#include "strata/control/admin_handler.h"

#include <fmt/format.h>

#include "common/base/shown.h"

namespace strata::roof {

class AdminHandler::Steps final : public front::Steps {
 public:
  Steps(front::Request& request, const AdminHandler& admin)
      : front::Steps(request, "admin"), admin_(admin) {}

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

  front::AnswerTask run() override {
    const std::string_view operation = request_.summary.operation;
    if (operation == "HealthLive") co_return plain(200, "live\n");
    if (operation == "HealthReady") co_return tell_readiness();
    if (operation == "Metrics") {
      co_return front::text_answer(200, "text/plain; version=0.0.4; charset=utf-8",
                                   admin_.registry_.render());
    }
    if (operation == "NotFound") {
      co_return plain(404, "not found: /health/live, /health/ready and /metrics are served here\n");
    }
    front::Answer answer = plain(405, "use GET\n");
    answer.head.fields.add("allow", "GET, HEAD");
    co_return std::move(answer);
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return {503, code_name(error.code), error.message};
  }
  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& /*told*/) const override {
    return plain(error.status,
                 fmt::format("{} {} (request {})\n", error.status, error.message, request_.id));
  }

 private:
  static constexpr std::string_view kReadable = "/minio/health/cluster/read";

  static front::Answer plain(int status, std::string text) {
    return front::text_answer(status, "text/plain; charset=utf-8", std::move(text));
  }

  [[nodiscard]] front::Answer tell_readiness() const {
    const std::string_view path = request_.head.path;
    const Readiness state = admin_.readiness_();
    std::string text = state.why + "\n";
    // MinIO's routes are also served on the S3 port, where file paths must not be disclosed.
    if (!path.starts_with("/minio/")) {
      for (const std::string& drive : state.drives_away) text += shown(drive) + "\n";
      for (const std::string& volume : state.volumes_failed) text += shown(volume) + "\n";
    }
    return plain((path == kReadable ? state.readable : state.ready) ? 200 : 503, std::move(text));
  }

  const AdminHandler& admin_;
};

std::unique_ptr<front::Steps> AdminHandler::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::roof
