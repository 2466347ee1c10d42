// Chooses the advice for a failed request, and words the directions to another port.
#include "strata/serve/port_advisor.h"

#include <fmt/format.h>

#include <array>

#include "common/base/strings.h"
#include "objstore/api/kms/kms_protocol.h"
#include "objstore/api/s3/request/other_services.h"
#include "objstore/api/s3/s3_protocol.h"
#include "objstore/api/shared/local_program.h"
#include "strata/control/control_api.h"
#include "strata/serve/banner.h"
#include "strata/serve/credential_advice.h"

namespace strata::app {
namespace {

std::string_view what_port_serves(std::string_view port) {
  constexpr auto kServed = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"s3", "S3 and the other AWS APIs"},
      {"gcs", "Google Cloud Storage"},
      {"gce", "Compute Engine"},
      {"azure", "Azure Blob Storage"},
      {"website", "websites"},
  });
  for (const auto& [name, served] : kServed) {
    if (name == port) return served;
  }
  return "the console";
}

bool is_missing_aws_service(const http::RequestHead& head) {
  const std::string_view service = s3::named_service(head);
  return !service.empty() && !service.starts_with("s3") && !kms::KmsProtocol::serves(head) &&
         !is_one_of(service, gateway::api_names(&gateway::Api::is_aws));
}

class LostClientHandler final : public ControlApiHandler {
 public:
  LostClientHandler(gateway::Request& request, const PortAdvisor& advisor)
      : ControlApiHandler(request, gateway::kAdminApi), advisor_(advisor) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "Directions";
    request_.is_public = true;
    co_return Status();
  }

  gateway::ResponseTask run() override {
    // The advisor replaces this error.
    if (client_kind_of(request_.head) != ClientKind::kBrowser) {
      co_return Error(Code::kInvalidArgument, "this port does not serve that API");
    }
    co_return gateway::text_response(200, "text/plain; charset=utf-8",
                                     advisor_.directions("admin", request_.head) + "\n");
  }

 private:
  const PortAdvisor& advisor_;
};

}  // namespace

std::string PortAdvisor::directions(std::string_view wanted, const http::RequestHead& head) const {
  const std::string here = fmt::format("This is Strata's port for {}.", what_port_serves(port_));
  const std::string_view served = what_port_serves(wanted);
  const bool local =
      !options_.behind_proxy() && api::why_not_local({.domains = options_.domains}, head).empty();
  if (!local) {
    return fmt::format("{} For {}, use the {} port, which `strata status` shows on the server.",
                       here, served, wanted);
  }
  const std::optional<HostPort> address = listeners_.address(wanted);
  if (wanted == "admin" && options_.console == ConsoleUse::kOff) {
    return here + " The console is off (--console).";
  }
  if (!address) {
    return fmt::format("{} For {}, start the server with --{} HOST:PORT.", here, served, wanted);
  }
  return fmt::format("{} For {}, use {}://{}{}", here, served,
                     options_.tls_files.certificate.empty() ? "http" : "https", reachable(*address),
                     wanted == "admin" ? "/ in a browser." : ", as `strata env` prints it.");
}

bool PortAdvisor::is_wrong_port(ClientKind kind, const http::RequestHead& head,
                                const gateway::ApiError& error) const {
  const std::string_view wanted = listener_of(kind);
  if (wanted.empty() || wanted == port_) return false;
  // Cloud Storage's XML API accepts S3's signatures.
  if (kind == ClientKind::kAws && port_ == "gcs") {
    return !is_one_of(s3::named_service(head), {"", "s3", "storage"});
  }
  // Only the path marks Google's clients, and these errors show that it names a bucket here.
  if ((kind == ClientKind::kGcs || kind == ClientKind::kGce) &&
      is_one_of(error.code, {"AccessDenied", "NoSuchWebsiteConfiguration"})) {
    return false;
  }
  // Any client may read from a public bucket, whatever its name.
  return !is_one_of(error.code, {"NoSuchKey", "PreconditionFailed", "InvalidRange"});
}

std::string PortAdvisor::advice_on_port(ClientKind kind, const http::RequestHead& head,
                                        const gateway::ApiError& error) const {
  if (port_ == "website") {
    if (head.path != "/" || error.code != "InvalidURI") return {};
    return "Name a bucket, as in /BUCKET/ or in the host BUCKET.localhost. " +
           directions("admin", head);
  }
  if (kind == ClientKind::kBrowser && head.path == "/" && head.query.empty()) {
    return directions("admin", head);
  }
  if (kind != ClientKind::kAws) return {};
  if (port_ == "gcs") {
    // Other errors, such as a wrong digest, would be the same on S3's port.
    const bool differs =
        error.status == 501 || (error.status == 400 && error.code == "InvalidArgument");
    return differs ? directions("s3", head) : std::string();
  }
  return std::string(is_missing_aws_service(head) ? s3::kMissingServiceAdvice : "");
}

std::optional<gateway::Response> PortAdvisor::advise(gateway::Request& request, const Error& cause,
                                                     gateway::ApiError& error) const {
  if (error.status < 400 || (error.status >= 500 && error.status != 501)) return std::nullopt;
  const http::RequestHead& head = request.head;
  std::string& reason = request.summary.reason;
  const ClientKind kind = client_kind_of(head);
  if (is_wrong_port(kind, head, error)) {
    reason = directions(listener_of(kind), head);
    error = {400, bad_request_code(kind), reason};
    return render_for_client(kind, head, error);
  }
  if (port_ == "admin") return std::nullopt;
  if (std::string advice = advice_on_port(kind, head, error); !advice.empty()) {
    gateway::add_sentence(error.message, advice);
    reason = std::move(advice);
    return std::nullopt;
  }
  if (!reason.empty()) return std::nullopt;  // the API has explained it
  const CredentialAdvice advice = advise_on_credentials(request, cause, error, directory_);
  reason = advice.text;
  const bool exact = port_ == "s3" && traits_of(options_.like).exact_responses;
  if (!reason.empty() && !advice.log_only && !exact) gateway::add_sentence(error.message, reason);
  return std::nullopt;
}

bool LostClientFilter::is_lost(const http::RequestHead& head) const {
  if (!on_admin_port_) {
    if (head.path != "/" || !head.query.empty()) return false;
    // A host with a dot may name a bucket.
    const std::string_view host = http::without_port(head.headers.get("host"));
    const bool plain = host.find('.') == std::string_view::npos ||
                       host.find_first_not_of("0123456789.") == std::string_view::npos;
    return plain && client_kind_of(head) == ClientKind::kBrowser;
  }
  // Monitoring systems may sign what they send.
  if (is_one_of(head.path, {"/health", "/metrics"})) return false;
  for (const char* own : {"/health/", "/minio/health/", "/minio/v2/", "/console/"}) {
    if (head.path.starts_with(own)) return false;
  }
  return !listener_of(client_kind_of(head)).empty();
}

async::Task<gateway::Protocol*> LostClientFilter::choose(const http::RequestHead& head) {
  // Not a coroutine, because nearly every request goes straight to the port's API.
  return is_lost(head) ? Protocol::choose(head) : api_.choose(head);
}

std::unique_ptr<gateway::Handler> LostClientFilter::begin(gateway::Request& request) {
  // A request that the HTTP layer rejected has no path, and gets the API's error format.
  if (request.head.path.empty()) return api_.begin(request);
  return std::make_unique<LostClientHandler>(request, advisor_);
}

}  // namespace strata::app
