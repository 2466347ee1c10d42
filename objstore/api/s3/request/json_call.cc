// Detects JSON protocol calls and builds their error response.
#include "objstore/api/s3/request/json_call.h"

#include <string>

#include "objstore/api/s3/request/other_services.h"

namespace strata::s3 {

namespace {

constexpr std::string_view kTarget = "x-amz-target";
constexpr std::string_view kKmsTargets = "TrentService.";
constexpr size_t kTargetBytesMax = 128;

// Drops the characters that would need escaping in a JSON string.
std::string plain(std::string_view text) {
  std::string out(text.substr(0, kTargetBytesMax));
  std::erase_if(out, [](char c) { return c < 0x20 || c == 0x7f || c == '"' || c == '\\'; });
  return out;
}

}  // namespace

bool is_json_call(const ParsedRequest& request) {
  return request.level() == Level::kService && request.head().method == "POST" &&
         request.head().headers.find(kTarget) != nullptr;
}

Response reject_json_call(const ParsedRequest& request) {
  Response response = empty_response(400);
  response.head.headers.add("content-type", "application/x-amz-json-1.0");
  response.head.headers.add("x-amzn-errortype", "UnknownOperationException");
  const std::string other(other_service_of(request.head()));
  const std::string target = plain(request.head().headers.get(kTarget));
  const char* const missing = target.starts_with(kKmsTargets) ? "operation" : "service";
  response.body = R"({"__type":"UnknownOperationException","message":")" + target +
                  ": this server has no such " + missing +
                  (other.empty() ? "" : " (" + other + ")") + ". " +
                  std::string(kMissingServiceAdvice) + R"("})";
  return response;
}

}  // namespace strata::s3
