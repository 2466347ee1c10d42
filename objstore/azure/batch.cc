#include "objstore/azure/batch.h"

#include <algorithm>
#include <utility>

#include "common/async/take_memory.h"
#include "common/base/parse.h"
#include "common/front/batch.h"
#include "common/http/server.h"
#include "objstore/azure/azure_handler.h"
#include "objstore/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kCallsMax = 256;  // Azure's
constexpr size_t kBatchBytesMax = 4 * kMiB;

// "multipart/mixed; boundary=..."
Result<std::string> boundary_of(std::string_view type) {
  constexpr std::string_view kName = "boundary=";
  const size_t at = type.find(kName);
  if (!ascii_lower(type).starts_with("multipart/mixed") || at == std::string_view::npos) {
    return bad_header("content-type");
  }
  std::string_view value = type.substr(at + kName.size());
  value = trim(value.substr(0, value.find(';')));
  if (value.size() > 2 && value.front() == '"' && value.back() == '"') {
    value = value.substr(1, value.size() - 2);
  }
  return std::string(value);
}

bool fits_in_batch(const http::RequestHead& head) {
  return head.method == "DELETE" ||
         (head.method == "PUT" && head.query.find("comp=tier") != std::string::npos);
}

}  // namespace

front::AnswerTask answer_batch(AzureHandler& handler, const http::RequestHead& head,
                               std::string_view peer, async::ByteSource& body,
                               MemoryAccount* memory) {
  if (head.method != "POST") co_return refuse(code::kUnsupportedVerb);
  CO_TRY_ASSIGN(const std::string boundary, boundary_of(head.fields.get("content-type")));
  const uint64_t stated = std::min<uint64_t>(head.content_length.value_or(kMiB), kBatchBytesMax);
  CO_TRY_ASSIGN(MemoryLease lease, co_await async::take_memory(memory, stated * 3));
  CO_TRY_ASSIGN(const std::string text, co_await http::read_all(body, kBatchBytesMax));
  CO_TRY_ASSIGN(std::vector<front::CallInParts> calls,
                front::parse_calls(text, boundary, kCallsMax));
  std::string out;
  for (front::CallInParts& call : calls) {
    if (!fits_in_batch(call.head)) co_return refuse(code::kInvalidInput);
    front::inherit(head, front::Credentials::kOfEach, call.head);
    async::MemorySource source(as_bytes(call.body));
    std::string_view operation;
    const Answer answer =
        co_await handler.answer(call.head, peer, source, call.content_id, operation);
    front::append_answer(out, call.content_id, answer);
  }
  front::end_answers(out);
  Answer answer = empty_answer(202);
  answer.head.fields.add("content-type",
                         "multipart/mixed; boundary=" + std::string(front::kAnswerBoundary));
  answer.body = std::move(out);
  answer.memory = std::move(lease);
  co_return std::move(answer);
}

}  // namespace strata::azure
