// Receives a body ahead of its reader, and replays it.
#include "common/gateway/fault_test/buffered_body.h"

namespace strata::fault_test {

async::Task<bool> BufferedBody::receive(uint64_t bytes_max) {
  while (!end_ && received_.size() <= bytes_max) {
    Result<Bytes> piece = co_await source_.next();
    if (piece.ok() && !piece->empty()) {
      received_ += as_text(*piece);
    } else {
      end_ = std::move(piece);
    }
  }
  co_return end_.has_value() && end_->ok();
}

async::Task<Result<Bytes>> BufferedBody::next() {
  constexpr size_t kReplayedPieceBytes = 64 * kKiB;
  if (given_ < received_.size()) {
    const std::string_view piece = std::string_view(received_).substr(given_, kReplayedPieceBytes);
    given_ += piece.size();
    co_return as_bytes(piece);
  }
  if (end_) co_return *end_;
  CO_TRY_ASSIGN(const Bytes piece, co_await source_.next());
  if (piece.empty()) end_ = piece;
  piece_ = as_text(piece);
  co_return as_bytes(piece_);
}

}  // namespace strata::fault_test
