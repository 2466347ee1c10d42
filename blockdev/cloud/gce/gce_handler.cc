#include "blockdev/cloud/gce/gce_handler.h"

#include <algorithm>
#include <utility>

#include "blockdev/cloud/gce/gce_errors.h"
#include "blockdev/cloud/gce/gce_methods.h"
#include "blockdev/cloud/gce/gce_names.h"
#include "blockdev/cloud/gce/operation_resource.h"
#include "common/async/take_memory.h"
#include "common/base/log.h"
#include "common/codec/json.h"
#include "common/digest/checksum.h"
#include "common/front/batch.h"
#include "common/front/selection.h"
#include "objstore/gcs/request/related.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kGceBodyMax = 256 * kKiB;
constexpr uint64_t kGceCallBytes = kMiB;  // with its answer
constexpr size_t kGceBatchMax = 1000;     // as gcloud sends them
constexpr std::string_view kGceBatchPath = "/batch/compute/v1";
constexpr std::string_view kGceJson = "application/json; charset=UTF-8";

front::Answer gce_refusal(const Error& error) {
  const GceFailure failure = gce_failure(error);
  if (failure.status == 500) log::error("gce.call_failed", {{"error", error.to_string()}});
  front::Answer out = front::empty_answer(failure.status);
  out.head.fields.add("content-type", std::string(kGceJson));
  if (failure.status == 401) {
    out.head.fields.add("www-authenticate", "Bearer realm=\"https://accounts.google.com/\"");
  }
  out.body = gce_error_json(failure);
  return out;
}

access::RequestFacts connection_facts(const http::RequestHead& head, std::string_view peer,
                                      const CloudGround& ground, std::string_view region) {
  access::RequestFacts facts;
  facts.peer = peer;
  facts.secure = head.secure;
  facts.user_agent = head.fields.find("user-agent");
  facts.referer = head.fields.find("referer");
  facts.now_ms = ground.now_ms();
  facts.region = region;
  return facts;
}

bool is_uuid(std::string_view text) {
  constexpr size_t kUuidLetters = 36;
  return text.size() == kUuidLetters &&
         text.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos &&
         text.find_first_not_of("0-") != std::string_view::npos;
}

// What a request that came before with the same id was answered; nothing if it is the first.
Result<std::optional<json>> answered_before(const GceCall& call) {
  const std::string id(call.query.get("requestId"));
  if (id.empty() || call.method.verb == "GET") return std::optional<json>();
  if (!is_uuid(id)) return gce_invalid("requestId", id, "A UUID is expected.");
  const auto before = call.ground.operations.find_request(call.account(), id);
  if (!before) return std::optional<json>();
  if (before->digest != call.digest()) {
    return gce_invalid("requestId", id, "It was used before for another request.");
  }
  return std::optional<json>(operation_json(call, *before));
}

// Google's clients put a word in front of what they called the call.
std::string id_of_answer(const std::string& id) {
  return id.starts_with('<') ? "<response-" + id.substr(1) : "response-" + id;
}

}  // namespace

GceHandler::GceHandler(const Parts& parts, gcs::AuthenticatorOptions clients,
                       const std::string& region)
    : operations_(parts.snapshots.ground().random),
      ground_{parts.volumes, parts.snapshots, parts.images,
              operations_,   region,          google_region(region) + "-b"},
      pool_(parts.pool),
      authenticator_(parts.credentials, parts.snapshots.ground().clock, std::move(clients)),
      memory_(parts.memory) {}

Result<json> GceHandler::carry_out(const Request& request, std::string& fields) {
  const http::RequestHead& head = request.head;
  TRY_ASSIGN(GceRoute route, find_gce_method(head.method, head.path));
  const GceMethod& method = *route.method;
  request.operation = method.name;
  TRY_ASSIGN(const gcs::Identity identity, authenticator_.identify(head, request.peer));
  if (identity.caller.is_anonymous()) {
    return Error(Code::kUnauthenticated, "authError", "Login Required.");
  }
  if (identity.body_sha256 && *identity.body_sha256 != digest::sha256(as_bytes(request.body))) {
    return gce_error(gce::kInvalid, "The body is not the one that was signed.");
  }
  if (method.run == nullptr) {
    return gce_error(gce::kNotServed,
                     "This server does not serve compute." + std::string(method.name) + ".");
  }
  TRY_ASSIGN(const front::Parameters query, front::Parameters::parse(head.query, "paths"));
  json body = json::object();
  if (!request.body.empty()) {
    TRY_ASSIGN(body, codec::parse_json(request.body, kGceBodyMax));
  }
  if (!body.is_object()) return gce_error(gce::kInvalid, "The body is no JSON object.");
  TRY(check_gce_request(method, query, body));
  fields = query.get("fields");
  const std::string address = front::address_of_request(head);
  const access::RequestFacts connection =
      connection_facts(head, request.peer, ground_.snapshots.ground(), ground_.region);
  const GceCall call{
      ground_, method,          address,   std::move(route.project), std::move(route.names), body,
      query,   identity.caller, connection};
  if (method.action.find(":Describe") != std::string_view::npos) TRY(call.may("*", "*"));
  TRY_ASSIGN(auto before, answered_before(call));
  if (before) return std::move(*before);
  return method.run(call);
}

front::Answer GceHandler::answer_now(const Request& request) {
  std::string fields;
  const Result<json> done = carry_out(request, fields);
  if (!done.ok()) return gce_refusal(done.error());
  if (done->is_null()) return front::empty_answer(204);
  front::Answer out = front::empty_answer(200);
  out.head.fields.add("content-type", std::string(kGceJson));
  out.body = codec::dump_json(*done);
  if (fields.empty()) return out;
  Result<std::string> selected = front::select_fields(out.body, fields);
  if (!selected.ok()) return gce_refusal(selected.error());
  out.body = std::move(*selected);
  return out;
}

async::Task<front::Answer> GceHandler::answer(Request request) {
  auto work = [this, &request] { return answer_now(request); };
  front::Answer out = co_await pool_.run(std::move(work));
  co_return std::move(out);
}

async::Task<front::Answer> GceHandler::answer_batch(Request request) {
  const Result<std::string> boundary =
      gcs::boundary_of(request.head.fields.get("content-type"), "multipart/mixed");
  if (!boundary.ok()) co_return gce_refusal(boundary.error());
  Result<std::vector<front::CallInParts>> calls =
      front::parse_calls(request.body, *boundary, kGceBatchMax);
  if (!calls.ok()) co_return gce_refusal(calls.error());
  front::Answer out = front::empty_answer(200);
  for (front::CallInParts& call : *calls) {
    front::inherit(request.head, front::Credentials::kOfBatch, call.head);
    std::string_view ignored;
    const Request inner{call.head, request.peer, call.body, ignored};
    const front::Answer one = co_await answer(inner);
    front::append_answer(out.body, id_of_answer(call.content_id), one);
  }
  front::end_answers(out.body);
  out.head.fields.add("content-type",
                      "multipart/mixed; boundary=" + std::string(front::kAnswerBoundary));
  co_return std::move(out);
}

async::Task<void> GceHandler::handle(http::Exchange& exchange) {
  const http::RequestHead& head = exchange.request();
  std::string_view operation = "unknown";
  front::Answer reply;
  const Result<MemoryLease> memory = co_await async::take_memory(memory_, kGceCallBytes);
  Result<std::string> body =
      memory.ok() ? Result<std::string>(std::string()) : Result<std::string>(memory.error());
  if (memory.ok()) body = co_await http::read_all(exchange.body(), kGceBodyMax);
  if (!body.ok()) {
    reply = gce_refusal(body.error());
  } else if (head.path.starts_with(kGceBatchPath)) {
    operation = "batch";
    const Request request{head, exchange.peer(), *body, operation};
    reply = co_await answer_batch(request);
  } else {
    const Request request{head, exchange.peer(), *body, operation};
    reply = co_await answer(request);
  }
  exchange.set_operation(operation);
  const Status sent = co_await front::send(exchange, reply);
  if (!sent.ok()) log::debug("gce.unanswered", {{"error", sent.error().to_string()}});
}

std::string GceHandler::refusal(int status, std::string_view why, std::string_view /*request_id*/,
                                http::Fields& fields) {
  fields.set("content-type", std::string(kGceJson));
  return gce_error_json({status, status == 503 ? "backendError" : gce::kInvalid, std::string(why)});
}

}  // namespace strata::cloud
