#include "common/front/answer.h"

#include <utility>

namespace strata::front {

namespace {

// What is unpacked on its way has a length that nobody knows. The answer outlives the task.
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

}  // namespace

Answer empty_answer(int status) {
  Answer answer;
  answer.head.status = status;
  return answer;
}

async::Task<Status> send(http::Exchange& exchange, Answer& answer) {
  if (!answer.stream) {
    if (answer.length) return exchange.respond_head(std::move(answer.head), *answer.length);
    return exchange.respond(std::move(answer.head), std::move(answer.body));
  }
  if (!answer.length) return send_unmeasured(exchange, answer);
  return exchange.respond_stream(std::move(answer.head), *answer.length, *answer.stream);
}

std::string address_of_request(const http::RequestHead& head) {
  const bool secure = head.secure || head.fields.get("x-forwarded-proto") == "https";
  return (secure ? "https://" : "http://") + std::string(head.fields.get("host"));
}

}  // namespace strata::front
