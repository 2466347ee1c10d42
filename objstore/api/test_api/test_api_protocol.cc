// The table of test endpoints, and their access checks.
#include "objstore/api/test_api/test_api_protocol.h"

#include <algorithm>
#include <array>

#include "common/auth/access/owner.h"
#include "common/base/codec/json.h"
#include "common/gateway/control_response.h"
#include "objstore/api/s3/request/parsed_request.h"

namespace strata::test_api {
namespace {

enum class Reach : uint8_t {
  kOwn,        // the path and its subpaths, even without --testing
  kBelow,      // the path and its subpaths
  kExact,      // with or without a final slash
  kAlways,     // the same, even without --testing
  kPost,       // a POST without a query, which means nothing to S3: a bucket can have that name
  kRoot,       // a GET that does not ask for the list of buckets as Google's clients do
  kMotoProbe,  // an unsigned GET or HEAD that is no SDK's, with Config::moto_probes
};

struct Endpoint {
  Port port;
  std::string_view path;
  Reach reach;
  std::string_view route;  // replaces the path; empty: respond "OK"
  std::string_view operation;
};

constexpr std::string_view kOwnPaths = "/_strata/v1";
constexpr std::string_view kResetRoute = "/v1/reset";

constexpr auto kEndpoints = std::to_array<Endpoint>({
    {Port::kS3, kOwnPaths, Reach::kOwn, "/v1", "Control"},
    {Port::kS3, "/", Reach::kMotoProbe, "", "Alive"},
    {Port::kS3, "/moto-api", Reach::kMotoProbe, "", "Alive"},
    {Port::kS3, "/moto-api/reset", Reach::kPost, kResetRoute, "Reset"},
    // s3fs appends the path to an endpoint that ends in a slash, and moto merges the two.
    {Port::kS3, "//moto-api/reset", Reach::kPost, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/s3/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/sqs/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/sns/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/health", Reach::kPost, "/v1/localstack/health", "LocalStackAction"},
    {Port::kS3, "/_floci/state/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_ministack/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/chaos", Reach::kBelow, "/v1/chaos", "Chaos"},
    {Port::kGcs, "/_internal/delete_all", Reach::kExact, "/v1/fake-gcs/delete_all", "Reset"},
    {Port::kGcs, "/_internal/reseed", Reach::kExact, "/v1/fake-gcs/reseed", "Reset"},
    {Port::kGcs, "/_internal/healthcheck", Reach::kAlways, "", "Alive"},
    // It sets the address in links, which here is always the one that the client called.
    {Port::kGcs, "/_internal/config", Reach::kAlways, "", "Configure"},
    {Port::kGcs, "/retry_test", Reach::kBelow, "/v1/retry_test", "RetryTest"},
    {Port::kGcs, "/retry_tests", Reach::kExact, "/v1/retry_tests", "RetryTest"},
    {Port::kGcs, "/", Reach::kRoot, "", "Alive"},
});

bool is_at_or_below(std::string_view path, std::string_view prefix) {
  return path.starts_with(prefix) && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

bool has_header(const http::RequestHead& head, std::string_view name) {
  return head.headers.find(name) != nullptr;
}

std::string_view without_final_slash(std::string_view path) {
  return path.size() > 1 && path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
}

bool matches_endpoint(const Endpoint& endpoint, const http::RequestHead& head) {
  if (endpoint.reach == Reach::kOwn || endpoint.reach == Reach::kBelow) {
    return is_at_or_below(head.path, endpoint.path);
  }
  if (head.path != endpoint.path && without_final_slash(head.path) != endpoint.path) return false;
  if (endpoint.reach == Reach::kExact || endpoint.reach == Reach::kAlways) return true;
  if (!head.query.empty()) return false;
  if (endpoint.reach == Reach::kPost) return head.method == "POST";
  if ((head.method != "GET" && head.method != "HEAD") || has_header(head, "authorization"))
    return false;
  if (endpoint.reach == Reach::kMotoProbe) return !has_header(head, "amz-sdk-invocation-id");
  return !has_header(head, "x-goog-project-id");
}

const Endpoint* find_endpoint(Port port, const Config& config, const http::RequestHead& head) {
  if (!config.testing && !head.path.starts_with("/_")) return nullptr;
  const auto endpoint = std::ranges::find_if(kEndpoints, [&](const Endpoint& one) {
    if (one.reach == Reach::kMotoProbe && !config.moto_probes) return false;
    return one.port == port && matches_endpoint(one, head);
  });
  if (endpoint == kEndpoints.end()) return nullptr;
  const bool always = endpoint->reach == Reach::kOwn || endpoint->reach == Reach::kAlways;
  if (!config.testing && !always) return nullptr;
  // Where the host names a bucket, the whole path is a key.
  const bool is_key = (port == Port::kS3 || always) &&
                      !s3::bucket_of_host(head.headers.get("host"), config.bucket_domains).empty();
  return is_key ? nullptr : &*endpoint;
}

// Web pages may not call, not even same-origin ones, which could be objects uploaded by anyone.
bool is_from_page(const http::RequestHead& head) {
  const std::string_view site = head.headers.get("sec-fetch-site");
  if (has_header(head, "origin") || has_header(head, "referer")) return true;
  if (!site.empty() && site != "none") return true;
  // Old browsers post forms without these headers. The content type is no clue: `curl -d` uses it.
  return head.method == "POST" && head.headers.get("user-agent").starts_with("Mozilla/") &&
         head.headers.get("accept").find("text/html") != std::string_view::npos;
}

class EndpointHandler final : public gateway::Handler {
 public:
  EndpointHandler(gateway::Request& request, const Endpoint& endpoint, const Config& config)
      : Handler(request, gateway::kControlApi), endpoint_(endpoint), config_(config) {}

  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    request_.summary.operation = endpoint_.operation;
    request_.is_public = endpoint_.route.empty();
    if (request_.is_public) co_return Status();
    if (is_from_page(head)) {
      co_return Error(Code::kPermissionDenied, "Web pages may not call this API.");
    }
    route_ = std::string(endpoint_.route) + head.path.substr(endpoint_.path.size());
    if (endpoint_.reach != Reach::kOwn && route_.ends_with('/')) route_.pop_back();
    if (endpoint_.reach == Reach::kOwn && !head.query.empty()) {
      co_return Error(Code::kInvalidArgument, "This API takes no query: send JSON in the body.");
    }
    why_signed_ = config_.testing ? api::why_not_local(config_.local, head)
                                  : "Sign this request with the owner's key (curl --aws-sigv4 "
                                    "aws:amz:us-east-1:s3), or start the server with --testing.";
    if (why_signed_.empty() && config_.behind_proxy && !config_.local.anywhere) {
      why_signed_ =
          "With --public-url or --trusted-proxy, no request counts as local. Sign this one with "
          "the owner's key, or start the server with --weak-credentials anywhere.";
    }
    const bool reaches_data =
        is_at_or_below(route_, "/v1/volumes") || is_at_or_below(route_, "/v1/snapshots");
    if (why_signed_.empty() && reaches_data && !config_.disposable) {
      why_signed_ =
          "This server's data may be real. Sign this request with the owner's key, or start the "
          "server with --testing on a new data folder.";
    }
    request_.is_public = why_signed_.empty();
    CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, codec::kJsonRequestBytesMax));
    co_return Status();
  }

  Status authenticate() override {
    if (!request_.head.headers.get("authorization").starts_with("AWS4-")) {
      return Error(Code::kPermissionDenied, why_signed_);
    }
    TRY_ASSIGN(gateway::Sender sender, config_.authenticate(request_.head, body_));
    request_.caller = std::move(sender.caller);
    return {};
  }

  async::Task<Status> authorize() override {
    if (access::is_owner(*request_.caller.principal, config_.owner)) co_return Status();
    co_return Error(Code::kPermissionDenied, "Only the owner's own key may call this API.");
  }

  gateway::ResponseTask run() override {
    if (endpoint_.route.empty()) co_return gateway::text_response(200, "text/plain", "OK");
    async::MemorySource body{as_bytes(body_)};
    // Another emulator's path is confined to its row's route, which /_strata/v1 need not have.
    const auto channel =
        endpoint_.reach == Reach::kOwn ? gateway::Channel::kNetwork : gateway::Channel::kConsole;
    Result<gateway::Response> response =
        co_await config_.call(channel, request_.head.method, route_, body);
    co_return std::move(response);
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    const bool unknown = error.code == Code::kUnauthenticated;
    return {unknown ? 403 : gateway::control_status(error.code), code_name(error.code),
            error.message};
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    return gateway::text_response(error.status, "application/json",
                                  gateway::control_error_body(error.code, error.message));
  }

 private:
  const Endpoint& endpoint_;
  const Config& config_;
  std::string route_;
  std::string why_signed_;  // why a signature is required; empty: it is not
  std::string body_;
};

}  // namespace

async::Task<gateway::Protocol*> TestApiProtocol::choose(const http::RequestHead& head) {
  // Not a coroutine, because nearly every request goes straight to the port's API.
  return find_endpoint(port_, config_, head) == nullptr ? api_.choose(head)
                                                        : Protocol::choose(head);
}

std::unique_ptr<gateway::Handler> TestApiProtocol::begin(gateway::Request& request) {
  const Endpoint* const endpoint = find_endpoint(port_, config_, request.head);
  // A request rejected by the HTTP layer has no path, and gets the API's error format.
  if (endpoint == nullptr) return api_.begin(request);
  return std::make_unique<EndpointHandler>(request, *endpoint, config_);
}

}  // namespace strata::test_api
