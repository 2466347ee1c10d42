// Several requests in one body of multipart/mixed, as Google and Azure both take them, and their
// answers in the same form.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/front/answer.h"
#include "common/http/message.h"

namespace strata::front {

// One request out of a batch.
struct CallInParts {
  http::RequestHead head;
  std::string content_id;  // as it came, with its brackets; empty: none
  std::string body;
};

// The requests that a body holds, parted by the boundary. kInvalidArgument for what is malformed,
// and for more than so many.
[[nodiscard]] Result<std::vector<CallInParts>> parse_calls(std::string_view text,
                                                           std::string_view boundary,
                                                           size_t calls_max);

// What the connection says is so of each request, whatever the request says itself. Credentials of
// the batch count for those without their own, where the cloud has it so.
enum class Credentials : uint8_t { kOfBatch, kOfEach };
void inherit(const http::RequestHead& batch, Credentials credentials, http::RequestHead& call);

inline constexpr std::string_view kAnswerBoundary = "batch_of_answers_7f3a9c51";
// id: of the answer.
void append_answer(std::string& out, std::string_view id, const Answer& answer);
// Behind the last one.
void end_answers(std::string& out);

}  // namespace strata::front
