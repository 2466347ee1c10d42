#include "objstore/gcs/batch.h"

#include <algorithm>
#include <utility>

#include "common/async/take_memory.h"
#include "common/base/parse.h"
#include "common/front/batch.h"
#include "common/http/server.h"
#include "objstore/gcs/gcs_handler.h"
#include "objstore/gcs/request/errors.h"
#include "objstore/gcs/request/related.h"
#include "objstore/gcs/request/target.h"

namespace strata::gcs {

namespace {

// Google puts a word in front of what the client called the call.
std::string answer_id(const std::string& id) {
  if (id.empty()) return id;
  return id.starts_with('<') ? "<response-" + id.substr(1) : "response-" + id;
}

// Whether a call may be in a batch: one of the JSON API that moves no data.
bool fits_in_batch(const http::RequestHead& head) {
  const Result<Target> target = parse_target(head.path);
  return target.ok() && target->surface == Surface::kJson &&
         head.query.find("alt=media") == std::string::npos;
}

}  // namespace

AnswerTask answer_batch(GcsHandler& handler, const http::RequestHead& head, std::string_view peer,
                        async::ByteSource& body, MemoryAccount* memory) {
  CO_TRY_ASSIGN(const std::string boundary,
                boundary_of(head.fields.get("content-type"), "multipart/mixed"));
  const uint64_t stated = std::min<uint64_t>(head.content_length.value_or(kMiB), kBatchBytesMax);
  CO_TRY_ASSIGN(MemoryLease lease, co_await async::take_memory(memory, stated * 3));
  CO_TRY_ASSIGN(const std::string text, co_await http::read_all(body, kBatchBytesMax));
  CO_TRY_ASSIGN(std::vector<front::CallInParts> calls,
                front::parse_calls(text, boundary, kBatchCallsMax));
  std::string out;
  for (front::CallInParts& call : calls) {
    if (!fits_in_batch(call.head)) co_return invalid("A batch holds calls that move no data.");
    front::inherit(head, front::Credentials::kOfBatch, call.head);
    async::MemorySource source(as_bytes(call.body));
    std::string_view operation;
    const Answer answer = co_await handler.answer(call.head, peer, source, operation);
    front::append_answer(out, answer_id(call.content_id), answer);
  }
  front::end_answers(out);
  Answer answer = empty_answer(200);
  answer.head.fields.add("content-type",
                         "multipart/mixed; boundary=" + std::string(front::kAnswerBoundary));
  answer.body = std::move(out);
  answer.memory = std::move(lease);
  co_return std::move(answer);
}

}  // namespace strata::gcs
