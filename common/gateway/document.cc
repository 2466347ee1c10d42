// Reads a bounded request body under a memory lease.
#include "common/gateway/document.h"

#include <fmt/format.h>

#include "common/runtime/async/take_memory.h"

namespace strata::gateway {
namespace {

// Read before reserving memory, so that a short body of unknown length does not reserve the
// maximum.
constexpr size_t kDocumentStartBytes = 4 * kKiB;

// Reads until the text has at least `enough` bytes. True: the body has ended.
async::Task<Result<bool>> read_on(async::ByteSource& body, std::string& text, size_t enough,
                                  size_t bytes_max) {
  while (text.size() < enough) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    if (piece.empty()) co_return true;
    if (piece.size() > bytes_max - text.size()) {
      co_return Error(Code::kTooLarge, fmt::format("the body is larger than {} bytes", bytes_max));
    }
    text += as_text(piece);
  }
  co_return false;
}

}  // namespace

async::Task<Result<Document>> read_document(async::ByteSource& body, std::optional<uint64_t> stated,
                                            DocumentLimits limits, MemoryAccount* account) {
  Document document;
  bool ended = false;
  if (!stated) {
    CO_TRY_ASSIGN(ended,
                  co_await read_on(body, document.text, kDocumentStartBytes, limits.bytes_max));
  }
  const uint64_t length = ended ? document.text.size() : stated.value_or(limits.bytes_max);
  CO_TRY_ASSIGN(document.memory, co_await async::take_memory(account, limits.memory_bytes(length)));
  if (!ended) CO_TRY(co_await read_on(body, document.text, SIZE_MAX, limits.bytes_max));
  document.memory.shrink_to(limits.memory_bytes(document.text.size()));
  co_return std::move(document);
}

}  // namespace strata::gateway
