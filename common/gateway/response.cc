// Builds empty and text responses.
#include "common/gateway/response.h"

#include <utility>

namespace strata::gateway {

Response empty_response(int status) {
  // Enough for the response to a read of an object without metadata; more grow the list.
  constexpr size_t kUsualHeaders = 12;
  Response response;
  response.head.status = status;
  response.head.headers.reserve(kUsualHeaders);
  return response;
}

Response text_response(int status, std::string_view content_type, std::string body) {
  Response response = empty_response(status);
  response.head.headers.add("content-type", std::string(content_type));
  response.body = std::move(body);
  return response;
}

}  // namespace strata::gateway
