// Compute Engine's request handler: routing, batches, requestId idempotency and error responses.
#include "blockdev/cloud/gce/gce_dialect.h"

#include <utility>

#include "blockdev/cloud/gce/gce_errors.h"
#include "blockdev/cloud/gce/gce_methods.h"
#include "blockdev/cloud/gce/gce_names.h"
#include "blockdev/cloud/gce/operation_resource.h"
#include "common/codec/json.h"
#include "common/codec/json_reader.h"
#include "common/front/batch.h"
#include "common/front/selection.h"
#include "common/http/site.h"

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

constexpr front::BatchForm kGceBatch{.calls_max = kGceBatchMax,
                                     .bytes_max = kGceBodyMax,
                                     .of_google = true,
                                     .fits = is_single_call,
                                     .what_fits = "A batch cannot hold a batch."};

bool is_uuid(std::string_view text) {
  constexpr size_t kUuidLetters = 36;
  return text.size() == kUuidLetters &&
         text.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos &&
         text.find_first_not_of("0-") != std::string_view::npos;
}

// A request that comes again with the same id, to whichever server, gets the first one's operation.
Result<json> run_once(const GceCall& call) {
  const std::string id(call.query.get("requestId"));
  if (id.empty() || call.method.verb == "GET") return call.method.run(call);
  if (!is_uuid(id)) return gce_invalid("requestId", id, "A UUID is expected.");
  TRY_ASSIGN(const auto alone, call.disks().peers().lock("request/" + call.account() + "/" + id));
  TRY_ASSIGN(const auto before, call.ground.operations.find_request(call.account(), id));
  if (!before) return call.method.run(call);
  if (before->digest != call.digest()) {
    return gce_invalid("requestId", id, "It was used before for another request.");
  }
  return operation_json(call, awaited(call, *before, {}));
}

}  // namespace

class GceDialect::Steps final : public CloudSteps {
 public:
  Steps(front::Request& request, const GceDialect& dialect)
      : CloudSteps(request, "gce", dialect.wiring_), ground_(dialect.ground_) {}

  async::Task<Status> identify() override {
    // A batch needs no caller: each of its calls does.
    request_.is_public = !is_single_call(request_.head);
    request_.summary.operation = request_.is_public ? "batch" : "unknown";
    if (request_.is_public) co_return Status();
    CO_TRY(co_await read_body(kGceBodyMax, kGceCallBytes));
    CO_TRY_ASSIGN(route_, find_gce_method(request_.head.method, request_.head.path));
    request_.summary.operation = route_.method->name;
    if (!route_.names.empty()) request_.summary.resource = route_.names.back();
    co_return Status();
  }

  Status authenticate() override {
    TRY(CloudSteps::authenticate());
    connection_.region = ground_.region;
    if (!request_.caller.is_anonymous()) return {};
    return Error(Code::kUnauthenticated, "authError", "Login Required.");
  }

  front::AnswerTask run() override {
    if (request_.is_public) return front::answer_batch(request_, kGceBatch, wiring_.memory);
    return CloudSteps::run();
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return gce_failure(error);
  }

  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& /*told*/) const override {
    front::Answer out = front::text_answer(error.status, kGceJson, gce_error_json(error));
    if (error.status == 401) {
      out.head.fields.add("www-authenticate", "Bearer realm=\"https://accounts.google.com/\"");
    }
    return out;
  }

 private:
  Result<json> carry_out(const front::Parameters& query) const {
    const GceMethod& method = *route_.method;
    json body = json::object();
    if (!body_.empty()) {
      TRY_ASSIGN(body, codec::parse_json(body_, kGceJsonLimits));
    }
    if (!body.is_object()) return gce_error(gce::kInvalid, "The body is no JSON object.");
    TRY(check_gce_request(method, query, body));
    const std::string address = http::address_of_request(request_.head);
    const GceCall call{ground_, method, address,         route_.project, route_.names,
                       body,    query,  request_.caller, connection_};
    if (method.action.find(":Describe") != std::string_view::npos) TRY(call.may("*", "*"));
    return run_once(call);
  }

  Result<front::Answer> work() override {
    if (route_.method->run == nullptr) {
      return gce_error(gce::kNotServed, "This server does not serve compute." +
                                            std::string(route_.method->name) + ".");
    }
    TRY_ASSIGN(const auto query, front::Parameters::parse(request_.head.query, "paths"));
    TRY_ASSIGN(const json done, carry_out(query));
    if (done.is_null()) return front::empty_answer(204);
    std::string text = codec::dump_json(done);
    if (const std::string_view fields = query.get("fields"); !fields.empty()) {
      TRY_ASSIGN(text, front::select_fields(text, fields));
    }
    return front::text_answer(200, kGceJson, std::move(text));
  }

  const GceGround& ground_;
  GceRoute route_;
};

GceDialect::GceDialect(CloudVolumes& volumes, CloudSnapshots& snapshots, CloudImages& images,
                       const std::string& region, Wiring wiring)
    : operations_(snapshots.ground()),
      ground_{volumes, snapshots, images, operations_, region, google_region(region) + "-b"},
      wiring_(std::move(wiring)) {}

std::unique_ptr<front::Steps> GceDialect::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::cloud
