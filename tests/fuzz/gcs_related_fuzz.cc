// fuzz-deps: objstore_api_gcs_request common_runtime_async common_base
// A body of document and data: however it is cut into pieces, it means the same.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/check.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/api/gcs/request/multipart_related.h"

using namespace strata;

namespace {

struct Read {
  std::string json;
  std::string bytes;
};

async::Task<Result<Read>> read(std::string_view text, size_t piece_bytes) {
  async::MemorySource raw(as_bytes(text), piece_bytes);
  gcs::RelatedBody body(raw, "b");
  CO_TRY(co_await body.read_head());
  Read out;
  out.json = body.json();
  for (;;) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    if (piece.empty()) co_return std::move(out);
    out.bytes += as_text(piece);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const std::unique_ptr<async::EventLoop> loop = async::EventLoop::create().value();
  const std::string_view rest(reinterpret_cast<const char*>(data), size);
  (void)http::boundary_of(rest, "multipart/related").ok();
  const std::string text = "--b\n\n{}\n--b\n\n" + std::string(rest);
  std::optional<Result<Read>> first;
  for (const size_t piece : {size_t{1}, size_t{5}, text.size() + 1}) {
    Result<Result<Read>> done = async::run_until_complete(*loop, read(text, piece));
    CHECK(done.ok());
    if (!first) {
      first = std::move(*done);
      continue;
    }
    CHECK(first->ok() == (*done).ok(), "the same is good or bad");
    if (first->ok()) CHECK((*first)->bytes == (*done)->bytes && (*first)->json == (*done)->json);
  }
  return 0;
}
