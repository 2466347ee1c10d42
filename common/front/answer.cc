// Builds empty and text responses.
#include "common/front/answer.h"

#include <utility>

namespace strata::front {

Answer empty_answer(int status) {
  // Enough for the response to a read of an object without metadata; more grow the list.
  constexpr size_t kUsualFields = 12;
  Answer answer;
  answer.head.status = status;
  answer.head.fields.reserve(kUsualFields);
  return answer;
}

Answer text_answer(int status, std::string_view content_type, std::string body) {
  Answer answer = empty_answer(status);
  answer.head.fields.add("content-type", std::string(content_type));
  answer.body = std::move(body);
  return answer;
}

}  // namespace strata::front
