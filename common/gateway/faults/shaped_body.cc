// Throttles, interrupts and corrupts request and response bodies.
#include "common/gateway/faults/shaped_body.h"

#include <algorithm>
#include <utility>

namespace strata::faults {
namespace {

using std::chrono::steady_clock;

constexpr uint64_t kFirstPieceBytes = 16 * kKiB;
constexpr uint64_t kUndecidedPieceBytes = kKiB;
constexpr uint64_t kPiecesPerSecond = 200;
// A shorter wait is left for the next piece.
constexpr std::chrono::milliseconds kWaitMin{1};

struct OwnedSource {
  explicit OwnedSource(gateway::Response& response)
      : text(std::exchange(response.body, {})),
        source(response.stream ? std::move(response.stream)
                               : std::make_unique<async::MemorySource>(as_bytes(text))) {}
  const std::string text;
  const std::unique_ptr<async::ByteSource> source;
};

class ShapedResponse final : private OwnedSource, public ShapedBody {
 public:
  ShapedResponse(gateway::Response& response, http::Exchange& exchange)
      : OwnedSource(response), ShapedBody(*source, exchange) {}
};

}  // namespace

async::Task<bool> hold(http::Exchange& exchange, Duration length, bool for_peer) {
  const SteadyTime began = steady_clock::now();
  const bool whole = co_await exchange.pause(length, for_peer);
  exchange.summary().held += steady_clock::now() - began;
  co_return whole;
}

ShapedBody& shape_response(gateway::Response& response, http::Exchange& exchange) {
  if (!response.stream) response.length = response.body.size();
  auto shaped = std::make_unique<ShapedResponse>(response, exchange);
  ShapedBody& body = *shaped;
  response.stream = std::move(shaped);
  return body;
}

void ShapedBody::pace(uint64_t bytes_per_second) {
  bytes_per_second_ = bytes_per_second;
  due_ = steady_clock::now();
}

void ShapedBody::interrupt_at(uint64_t offset, Interruption interruption) {
  interrupt_at_ = offset;
  interruption_ = std::move(interruption);
}

size_t ShapedBody::size_of_next() const noexcept {
  uint64_t size = rest_.size();
  if (undecided_) size = std::min(size, kUndecidedPieceBytes);
  if (interruption_) size = std::min(size, interrupt_at_ - given_);
  if (flip_at_ >= given_) size = std::min(size, std::max<uint64_t>(*flip_at_ - given_, 1));
  if (bytes_per_second_ == 0) return size;
  size = std::min(size, std::max<uint64_t>(bytes_per_second_ / kPiecesPerSecond, 1));
  return given_ == 0 ? std::min(size, kFirstPieceBytes) : size;
}

async::Task<Result<Bytes>> ShapedBody::next() {
  if (rest_.empty()) {
    CO_TRY_ASSIGN(rest_, co_await whole_.next());
  }
  if (interruption_ && given_ >= interrupt_at_) {
    const Interruption happen = std::exchange(interruption_, nullptr);
    CO_TRY(co_await happen());
    due_ = steady_clock::now();
  }
  if (rest_.empty()) co_return Bytes();
  Bytes piece = rest_.first(size_of_next());
  rest_ = rest_.subspan(piece.size());
  if (flip_at_ == given_) {
    flipped_ = piece.front() ^ std::byte{1};
    piece = Bytes(&flipped_, 1);
  }
  const SteadyTime now = steady_clock::now();
  if (bytes_per_second_ != 0) {
    due_ += Duration(piece.size() * std::nano::den / bytes_per_second_);
    if (given_ != 0 && due_ - now >= kWaitMin) (void)co_await hold(exchange_, due_ - now);
  }
  last_piece_ = std::max(now, due_);
  given_ += piece.size();
  co_return piece;
}

}  // namespace strata::faults
