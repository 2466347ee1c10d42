// Answer: what goes back to a request, before it touches the connection.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/async/byte_source.h"
#include "common/async/task.h"
#include "common/base/memory_account.h"
#include "common/base/result.h"
#include "common/http/message.h"
#include "common/http/server.h"

namespace strata::front {

struct Answer {
  http::ResponseHead head;
  std::string body;
  // Instead of body: a stream of `length` bytes; without a length its end is not known before.
  std::unique_ptr<async::ByteSource> stream;
  // Without a stream: only the length, in answer to HEAD.
  std::optional<uint64_t> length;
  // Instead of body and status: an error that has fields of its own to tell.
  std::optional<Error> error;
  MemoryLease memory;  // what the body was made in; held until it has been sent
};
using AnswerTask = async::Task<Result<Answer>>;

[[nodiscard]] Answer empty_answer(int status);

// Sends it, and counts as Exchange::respond_stream. Both outlive the task.
[[nodiscard]] async::Task<Status> send(http::Exchange& exchange, Answer& answer);

// "http://HOST:PORT" as the client reached this server: links in answers begin with it.
[[nodiscard]] std::string address_of_request(const http::RequestHead& head);

}  // namespace strata::front
