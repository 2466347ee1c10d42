// Answer: what goes back to a request of any API, before it touches the connection.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/async/byte_source.h"
#include "common/async/task.h"
#include "common/base/memory_account.h"
#include "common/base/result.h"
#include "common/http/message.h"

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
[[nodiscard]] Answer text_answer(int status, std::string_view content_type, std::string body);

// An error in the words of an API. The views are of static storage.
struct WireError {
  int status = 500;
  std::string_view code{};
  std::string message{};
  std::string_view detail{};  // a second code, where the API has one
};

}  // namespace strata::front
