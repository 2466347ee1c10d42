// Compute Engine's request handler: routing, batches, requestId idempotency and error responses.
#include "blockdev/api/gce/gce_protocol.h"

#include <utility>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/gateway/batch.h"
#include "common/gateway/field_mask.h"
#include "common/net/http/site.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kGceBodyMax = 256 * kKiB;
constexpr codec::JsonLimits kGceJsonLimits{
    .bytes_max = kGceBodyMax, .depth_max = codec::kJsonDepthMax, .values_max = 2048};
// The memory of one call, including its parsed JSON and its response.
constexpr uint64_t kGceCallBytes = kMiB + kGceJsonLimits.values_max * codec::kJsonValueBytes;
constexpr size_t kGceBatchMax = 1000;  // as gcloud sends them
constexpr std::string_view kGceBatchPath = "/batch/compute/v1";
constexpr std::string_view kGceJson = "application/json; charset=UTF-8";

bool is_single_call(const http::RequestHead& head) {
  return !head.path.starts_with(kGceBatchPath);
}

constexpr gateway::BatchFormat kGceBatch{.calls_max = kGceBatchMax,
                                         .bytes_max = kGceBodyMax,
                                         .google_style = true,
                                         .fits = is_single_call,
                                         .misfit_message = "A batch cannot hold a batch."};

// Java's libraries cannot send PATCH.
std::string_view meant_http_method(const http::RequestHead& head) {
  const std::string_view meant = head.headers.get("x-http-method-override");
  return head.method == "POST" && !meant.empty() ? meant : std::string_view(head.method);
}

bool is_uuid(std::string_view text) {
  constexpr size_t kUuidLetters = 36;
  return text.size() == kUuidLetters &&
         text.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos &&
         text.find_first_not_of("0-") != std::string_view::npos;
}

// A repeated requestId, on any server, returns the operation of the first request.
Result<json> run_once(const GceCall& call) {
  const std::string id(call.query.get("requestId"));
  if (id.empty() || call.method.http_method == "GET") return call.method.run(call);
  if (!is_uuid(id)) return gce_invalid("requestId", id, "A UUID is expected.");
  TRY_ASSIGN(const auto alone, call.disks().peers().lock("request/" + call.account() + "/" + id));
  TRY_ASSIGN(const auto before, call.deps.operations.find_request(call.account(), id));
  if (!before) return call.method.run(call);
  if (before->digest != call.digest()) {
    return gce_invalid("requestId", id, "It was used before for another request.");
  }
  return awaited_json(call, *before, {});
}

}  // namespace

class GceProtocol::Handler final : public CloudApiHandler {
 public:
  Handler(gateway::Request& request, const GceProtocol& protocol)
      : CloudApiHandler(request, gateway::kGceApi, protocol.deps_), gce_(protocol.gce_) {}

  async::Task<Status> identify() override {
    // A batch is not authenticated as a whole: each of its calls is.
    request_.is_public = !is_single_call(request_.head);
    if (request_.is_public) {
      request_.set_operation(kGceBatchRow);
      co_return Status();
    }
    request_.summary.operation = "unknown";
    CO_TRY(co_await read_body(kGceBodyMax, kGceCallBytes));
    CO_TRY_ASSIGN(route_, find_gce_method(meant_http_method(request_.head), request_.head.path));
    request_.set_operation(*route_.method);
    if (!route_.names.empty()) request_.summary.resource = route_.names.back();
    co_return Status();
  }

  Status authenticate() override {
    TRY(CloudApiHandler::authenticate());
    connection_.region = gce_.region;
    if (!request_.caller.is_anonymous()) return {};
    return Error(Code::kUnauthenticated, "authError", "Login Required.");
  }

  gateway::ResponseTask run() override {
    if (request_.is_public) return gateway::handle_batch(request_, kGceBatch, deps_.memory);
    return CloudApiHandler::run();
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return map_gce_error(error);
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    gateway::Response out = gateway::text_response(error.status, kGceJson, gce_error_json(error));
    if (error.status == 401) {
      out.head.headers.add("www-authenticate", "Bearer realm=\"https://accounts.google.com/\"");
    }
    return out;
  }

 private:
  Result<json> carry_out(const gateway::Parameters& query) const {
    const GceMethod& method = *route_.method;
    json body = json::object();
    if (!body_.empty()) {
      TRY_ASSIGN(body, codec::parse_json(body_, kGceJsonLimits));
    }
    if (!body.is_object()) return gce_error(gce::kInvalid, "The body is no JSON object.");
    TRY(check_gce_request(method, query, body));
    gateway::note_ignored_json(request_.summary, body);
    for (const std::string_view name : {"alt", "$alt"}) {
      if (query.get(name).empty() || query.get(name).starts_with("json")) continue;
      gateway::note_ignored(request_.summary, gateway::ParameterLocation::kQuery, name);
    }
    const std::string address = http::address_of_request(request_.head);
    const GceCall call{gce_, method, address,         route_.project, route_.names,
                       body, query,  request_.caller, connection_,    request_.summary};
    if (method.action.find(":Describe") != std::string_view::npos) TRY(call.may("*", "*"));
    return run_once(call);
  }

  Result<gateway::Response> work() override {
    if (route_.method->run == nullptr) {
      return gce_error(gce::kNotServed, "This server does not serve compute." +
                                            std::string(route_.method->name) + ".");
    }
    TRY_ASSIGN(const auto query, gateway::Parameters::parse(request_.head.query, "paths"));
    TRY_ASSIGN(const json done, carry_out(query));
    if (done.is_null()) return gateway::empty_response(204);
    std::string text = codec::dump_json(done);
    for (const std::string_view field_mask : {query.get("fields"), query.get("$fields"),
                                              request_.head.headers.get("x-goog-fieldmask")}) {
      if (field_mask.empty()) continue;
      TRY_ASSIGN(text, gateway::select_fields(text, field_mask));
    }
    return gateway::text_response(200, kGceJson, std::move(text));
  }

  const GceDeps& gce_;
  GceRoute route_;
};

GceProtocol::GceProtocol(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
                         const std::string& region, ApiDeps deps)
    : operations_(snapshots.deps()),
      gce_{volumes, snapshots, images, operations_, region, google_region(region) + "-b"},
      deps_(std::move(deps)) {}

std::unique_ptr<gateway::Handler> GceProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::cloud
