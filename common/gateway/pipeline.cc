// Runs the stages of a request, maps errors and sends the response.
#include "common/gateway/pipeline.h"

#include <utility>

#include "common/base/log.h"
#include "common/base/moto_mode.h"
#include "common/gateway/ignored.h"
#include "common/runtime/async/lockstep.h"

namespace strata::gateway {
namespace {

// Builds the API's error response.
Response refused(Request& request, const Handler& handler, const Error& error,
                 const http::Headers& error_headers) {
  if (error.code == Code::kIo || error.code == Code::kCorrupt || error.code == Code::kInternal) {
    log::error(handler.failure_event(), {{"request_id", request.id}, {"error", error.to_string()}});
  }
  ApiError api_error = handler.map_error(error);
  const bool for_caller =
      error.code == Code::kUnauthenticated || error.code == Code::kPermissionDenied;
  if (for_caller && !request.hint.empty()) {
    add_sentence(api_error.message, request.hint);
    request.summary.reason = request.hint;
  }
  if (const std::string_view advice = moto_mode::advice_for(error); !advice.empty()) {
    add_sentence(api_error.message, advice);
  }
  std::optional<Response> instead;
  if (const Advisor* const advisor = request.pipeline.advisor()) {
    instead = advisor->advise(request, error, api_error);
  }
  request.summary.error = api_error.code;
  if (instead) return std::move(*instead);
  Response response = handler.render(api_error, error_headers);
  for (const auto& [name, value] : error_headers.all()) response.head.headers.add(name, value);
  return response;
}

// The arguments outlive the task.
async::Task<Response> conclude(Request& request, Handler& handler, Result<Response>& done) {
  Response response = !done.ok()    ? refused(request, handler, done.error(), {})
                      : done->error ? refused(request, handler, *done->error, done->head.headers)
                                    : std::move(*done);
  if (response.head.status < 400) {
    note_ignored_head(request.summary, request.head);
  } else {
    request.summary.ignored.clear();
  }
  // Apply faults only once: this runs again for the error that replaces a failed stream.
  if (FaultPlan* const fault_plan = std::exchange(request.fault_plan, nullptr)) {
    co_await fault_plan->after(response);
  }
  co_await handler.finish(response);
  handler.add_common_headers(response.head.headers);
  co_return std::move(response);
}

// Holds the head until the first piece arrives, so that an early failure can still be an error
// response.
async::Task<Status> send_unknown_length(http::Exchange& exchange, Response& response) {
  CO_TRY_ASSIGN(Bytes piece, co_await response.stream->next());
  CO_TRY(co_await exchange.begin_stream(std::move(response.head)));
  while (!piece.empty()) {
    CO_TRY(co_await exchange.send_piece(piece));
    CO_TRY_ASSIGN(piece, co_await response.stream->next());
  }
  Status ended = co_await exchange.end_stream();
  co_return ended;
}

// Both outlive the task.
async::Task<Status> send(http::Exchange& exchange, Response& response) {
  if (!response.stream) {
    if (response.length) return exchange.respond_head(std::move(response.head), *response.length);
    return exchange.respond(std::move(response.head), std::move(response.body));
  }
  if (!response.length) return send_unknown_length(exchange, response);
  return exchange.respond_stream(std::move(response.head), *response.length, *response.stream);
}

// The arguments outlive the task. Requests that arrive together pass each stage together, which is
// cheaper.
ResponseTask run_stages(Request& request, Handler& handler, const Admit& admit) {
  co_await async::lockstep();
  CO_TRY(co_await handler.identify());
  if (admit && !request.summary.api->for_operators) CO_TRY(co_await admit());
  if (!request.is_public) {
    co_await async::lockstep();
    CO_TRY(handler.authenticate());
    co_await async::lockstep();
    request.summary.caller = request.caller.principal->arn;
  }
  if (request.fault_plan != nullptr) {
    std::optional<Response> instead = co_await request.fault_plan->before(request, handler);
    if (instead) co_return std::move(*instead);
  }
  if (!request.is_public) CO_TRY(co_await handler.authorize());
  Result<Response> done = co_await handler.run();
  co_return std::move(done);
}

// Stands for a request that the HTTP layer rejected.
struct UnparsedRequest {
  const Pipeline& pipeline;
  const std::string id;
  const http::RequestHead nothing{};
  async::MemorySource no_body{Bytes()};
  http::Summary summary{};
  Request request{pipeline, nothing, no_body, id, summary};
};

}  // namespace

async::Task<void> Pipeline::handle(http::Exchange& exchange) {
  std::unique_ptr<FaultPlan> fault_plan;
  if (rules_ != nullptr) fault_plan = rules_->plan_for(exchange, exchange.body(), false);
  Request request{*this,
                  exchange.request(),
                  fault_plan ? fault_plan->body() : exchange.body(),
                  exchange.request_id(),
                  exchange.summary(),
                  &exchange,
                  fault_plan.get()};
  Protocol* const protocol = co_await protocol_.choose(request.head);
  const std::unique_ptr<gateway::Handler> handler = protocol->begin(request);
  Result<Response> done = co_await run_stages(request, *handler, admit_);
  Response response = co_await conclude(request, *handler, done);
  co_await async::lockstep();
  if (fault_plan && exchange.responded()) co_return;  // it was reset
  const Status sent = co_await send(exchange, response);
  if (sent.ok() || exchange.responded()) co_return;
  // The stream failed before its first byte left: there is still time for an error.
  done = sent.error();
  response = co_await conclude(request, *handler, done);
  (void)co_await send(exchange, response);  // a client that is gone needs no response
}

async::Task<Response> Pipeline::handle_nested(const Request& outer, const http::RequestHead& head,
                                              async::ByteSource& body,
                                              http::Summary& summary) const {
  std::unique_ptr<FaultPlan> fault_plan;
  if (rules_ != nullptr && outer.exchange != nullptr) {
    fault_plan = rules_->plan_for(*outer.exchange, body, true);
  }
  Request request{*this, head, body, outer.id, summary, outer.exchange, fault_plan.get()};
  Protocol* const protocol = co_await protocol_.choose(head);
  const std::unique_ptr<gateway::Handler> handler = protocol->begin(request);
  Result<Response> done = co_await run_stages(request, *handler, outer.pipeline.admit_);
  Response response = co_await conclude(request, *handler, done);
  co_return std::move(response);
}

std::string Pipeline::refusal(int status, std::string_view why, std::string_view request_id,
                              http::Headers& headers) {
  UnparsedRequest unparsed{*this, std::string(request_id)};
  const std::unique_ptr<gateway::Handler> handler = protocol_.begin(unparsed.request);
  Response response = handler->render(handler->map_http_error(status, why), {});
  headers = std::move(response.head.headers);
  handler->add_common_headers(headers);
  return std::move(response.body);
}

std::string_view Pipeline::refusal_code(int status) {
  UnparsedRequest unparsed{*this, {}};
  return protocol_.begin(unparsed.request)->map_http_error(status, {}).code;
}

}  // namespace strata::gateway
