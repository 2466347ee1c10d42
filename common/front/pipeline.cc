// Runs the stages of a request, maps errors and sends the response.
#include "common/front/pipeline.h"

#include <utility>

#include "common/async/in_step.h"
#include "common/base/log.h"

namespace strata::front {
namespace {

// Builds the API's error response.
Answer refused(Request& request, const Steps& steps, const Error& error, const http::Fields& told) {
  if (error.code == Code::kIo || error.code == Code::kCorrupt || error.code == Code::kInternal) {
    log::error(steps.failure_event(), {{"request_id", request.id}, {"error", error.to_string()}});
  }
  WireError wire = steps.word(error);
  const bool for_caller =
      error.code == Code::kUnauthenticated || error.code == Code::kPermissionDenied;
  if (for_caller && !request.hint.empty()) wire.message += " " + request.hint;
  request.summary.error = wire.code;
  Answer answer = steps.render(wire, told);
  for (const auto& [name, value] : told.all()) answer.head.fields.add(name, value);
  return answer;
}

// The arguments outlive the task.
async::Task<Answer> conclude(Request& request, Steps& steps, Result<Answer>& done) {
  Answer answer = !done.ok()    ? refused(request, steps, done.error(), {})
                  : done->error ? refused(request, steps, *done->error, done->head.fields)
                                : std::move(*done);
  // Apply faults only once: this runs again for the error that replaces a failed stream.
  if (Treatment* const treatment = std::exchange(request.treatment, nullptr)) {
    co_await treatment->after(answer);
  }
  co_await steps.finish(answer);
  steps.stamp(answer.head.fields);
  co_return std::move(answer);
}

// Holds the head until the first piece arrives, so that an early failure can still be an error
// response.
async::Task<Status> send_unmeasured(http::Exchange& exchange, Answer& answer) {
  CO_TRY_ASSIGN(Bytes piece, co_await answer.stream->next());
  CO_TRY(co_await exchange.begin_stream(std::move(answer.head)));
  while (!piece.empty()) {
    CO_TRY(co_await exchange.send_piece(piece));
    CO_TRY_ASSIGN(piece, co_await answer.stream->next());
  }
  Status ended = co_await exchange.end_stream();
  co_return ended;
}

// Both outlive the task.
async::Task<Status> send(http::Exchange& exchange, Answer& answer) {
  if (!answer.stream) {
    if (answer.length) return exchange.respond_head(std::move(answer.head), *answer.length);
    return exchange.respond(std::move(answer.head), std::move(answer.body));
  }
  if (!answer.length) return send_unmeasured(exchange, answer);
  return exchange.respond_stream(std::move(answer.head), *answer.length, *answer.stream);
}

bool is_for_operators(std::string_view api) {
  return api == "admin" || api == "control" || api == "console";
}

// The arguments outlive the task. Requests that arrive together pass each stage together, which is
// cheaper.
AnswerTask carry(Request& request, Steps& steps, const Admit& admit) {
  co_await async::in_step();
  CO_TRY(co_await steps.identify());
  if (admit && !is_for_operators(request.summary.api)) CO_TRY(co_await admit());
  if (!request.is_public) {
    co_await async::in_step();
    CO_TRY(steps.authenticate());
    co_await async::in_step();
    request.summary.caller = request.caller.principal->arn;
  }
  if (request.treatment != nullptr) {
    std::optional<Answer> instead = co_await request.treatment->before(request, steps);
    if (instead) co_return std::move(*instead);
  }
  if (!request.is_public) CO_TRY(co_await steps.authorize());
  Result<Answer> done = co_await steps.run();
  co_return std::move(done);
}

}  // namespace

async::Task<void> Pipeline::handle(http::Exchange& exchange) {
  std::unique_ptr<Treatment> treatment;
  if (rules_ != nullptr) treatment = rules_->treat(exchange, exchange.body(), false);
  Request request{*this,
                  exchange.request(),
                  treatment ? treatment->body() : exchange.body(),
                  exchange.request_id(),
                  exchange.summary(),
                  &exchange,
                  treatment.get()};
  Dialect* const dialect = co_await dialect_.choose(request.head);
  const std::unique_ptr<Steps> steps = dialect->begin(request);
  Result<Answer> done = co_await carry(request, *steps, admit_);
  Answer answer = co_await conclude(request, *steps, done);
  co_await async::in_step();
  if (treatment && exchange.responded()) co_return;  // it was reset
  const Status sent = co_await send(exchange, answer);
  if (sent.ok() || exchange.responded()) co_return;
  // The stream failed before its first byte left: there is still time for an error.
  done = sent.error();
  answer = co_await conclude(request, *steps, done);
  (void)co_await send(exchange, answer);  // a client that is gone needs no response
}

async::Task<Answer> Pipeline::answer_within(const Request& outer, const http::RequestHead& head,
                                            async::ByteSource& body, http::Summary& summary) const {
  std::unique_ptr<Treatment> treatment;
  if (rules_ != nullptr && outer.exchange != nullptr) {
    treatment = rules_->treat(*outer.exchange, body, true);
  }
  Request request{*this, head, body, outer.id, summary, outer.exchange, treatment.get()};
  Dialect* const dialect = co_await dialect_.choose(head);
  const std::unique_ptr<Steps> steps = dialect->begin(request);
  Result<Answer> done = co_await carry(request, *steps, outer.pipeline.admit_);
  Answer answer = co_await conclude(request, *steps, done);
  co_return std::move(answer);
}

std::string Pipeline::refusal(int status, std::string_view why, std::string_view request_id,
                              http::Fields& fields) {
  const http::RequestHead nothing;
  async::MemorySource no_body{Bytes()};
  const std::string id(request_id);
  http::Summary summary;
  Request request{*this, nothing, no_body, id, summary};
  const std::unique_ptr<Steps> steps = dialect_.begin(request);
  Answer answer = steps->render(steps->word_refusal(status, why), {});
  fields = std::move(answer.head.fields);
  steps->stamp(fields);
  return std::move(answer.body);
}

}  // namespace strata::front
