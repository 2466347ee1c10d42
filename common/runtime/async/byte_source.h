// ByteSource: a stream of bytes that is pulled, piece by piece, with bounded memory.
#pragma once

#include <algorithm>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/runtime/async/task.h"

namespace strata::async {

class PagePipe;

// A piece that the consumer only forwards to an unencrypted socket.
struct PieceToSend {
  Bytes bytes;
  PagePipe* pages =
      nullptr;  // if set, the piece is the next page_bytes in there, and bytes is empty
  size_t page_bytes = 0;
  [[nodiscard]] size_t size() const noexcept { return bytes.size() + page_bytes; }
};

// Lends the consumer's memory to a source, which fills it directly and so saves a copy.
class BufferProvider {
 public:
  virtual ~BufferProvider() = default;
  // The buffer for the next bytes; may be empty. It is valid only in this turn of the event loop:
  // the source fills it and returns the piece at once, and the consumer commits the piece before it
  // suspends.
  [[nodiscard]] virtual MutableBytes next_buffer() noexcept { return {}; }
};

// Thread rule: used by one task at a time.
class ByteSource {
 public:
  virtual ~ByteSource() = default;
  // The next piece, valid until the next call or the source's end of life; empty at the end of the
  // stream. After an error or the end no further call is made. A source that verifies what it
  // passes on (length, checksum, signature) reports a mismatch instead of the end.
  [[nodiscard]] virtual Task<Result<Bytes>> next() = 0;
  // Like next(), but the piece may be in the provider's buffer.
  [[nodiscard]] virtual Task<Result<Bytes>> next_into(BufferProvider& /*provider*/) {
    return next();
  }
  // Like next(), for a consumer that only forwards: the piece may be in a pipe instead of memory. A
  // piece in a pipe needs no later verification.
  [[nodiscard]] virtual Task<Result<PieceToSend>> next_to_send() {
    CO_TRY_ASSIGN(const Bytes piece, co_await next());
    co_return PieceToSend{.bytes = piece};
  }
  // True once the piece given last was the last one and nothing of the stream is left to verify:
  // next() could only give the end, and need not be called. A source may always return false.
  [[nodiscard]] virtual bool ended() const noexcept { return false; }
};

// A source over bytes in memory.
class MemorySource final : public ByteSource {
 public:
  explicit MemorySource(Bytes bytes, size_t piece_bytes = 64 * kKiB) noexcept
      : left_(bytes), piece_bytes_(piece_bytes) {}
  [[nodiscard]] Task<Result<Bytes>> next() override {
    const Bytes piece = left_.first(std::min(piece_bytes_, left_.size()));
    left_ = left_.subspan(piece.size());
    co_return piece;
  }
  [[nodiscard]] bool ended() const noexcept override { return left_.empty(); }

 private:
  Bytes left_;
  size_t piece_bytes_;
};

}  // namespace strata::async
