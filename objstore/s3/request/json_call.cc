// Detects JSON protocol calls and builds their error response.
#include "objstore/s3/request/json_call.h"

#include <algorithm>
#include <string>

namespace strata::s3 {

namespace {

constexpr std::string_view kTarget = "x-amz-target";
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
         request.head().fields.find(kTarget) != nullptr;
}

Answer answer_json_call(const ParsedRequest& request) {
  Answer answer = empty_answer(400);
  answer.head.fields.add("content-type", "application/x-amz-json-1.0");
  answer.head.fields.add("x-amzn-errortype", "UnknownOperationException");
  answer.body = R"({"__type":"UnknownOperationException","message":")" +
                plain(request.head().fields.get(kTarget)) +
                R"(: this server has no such service."})";
  return answer;
}

}  // namespace strata::s3
