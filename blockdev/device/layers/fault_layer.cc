// FaultLayer: picks the requests to hit, and fails, tears, drops or corrupts them.
#include "blockdev/device/layers/fault_layer.h"

#include <algorithm>
#include <cerrno>

#include "common/base/bytes.h"

namespace strata::layers {
namespace {

using device::IoRequest;
using device::Op;

constexpr uint64_t kSectorBytes = 512;
// A disk accepts only whole blocks from a registered buffer.
constexpr uint64_t kBlockSectors = 8;

}  // namespace

class FaultQueue final : public LayerQueue {
 public:
  FaultQueue(device::BlockQueue& next, FaultLayer& layer) noexcept
      : LayerQueue(next), layer_(layer) {}

  void submit(IoRequest& request) noexcept override {
    // A registered buffer cannot be modified here; ublk retries with a buffer of its own.
    if (flips() && request.op == Op::kRead && request.registered.exists()) {
      return request.complete(request, -EINVAL);
    }
    const std::optional<uint64_t> number = layer_.decide(request);
    if (!number) return next_.submit(request);
    switch (layer_.settings_.effect) {
      case FaultEffect::kError:
        return request.complete(request, -EIO);
      case FaultEffect::kNoSpace:
        return request.complete(request, -ENOSPC);
      case FaultEffect::kLost:
        return request.complete(request, 0);
      case FaultEffect::kTorn:
        return tear(request, *number);
      case FaultEffect::kFlip:
        return read_wrongly(request, *number);
    }
  }

 private:
  [[nodiscard]] bool flips() const noexcept {
    return layer_.settings_.effect == FaultEffect::kFlip;
  }

  void read_wrongly(IoRequest& request, uint64_t number) noexcept {
    Shadow* const read = shadow(request);
    if (read == nullptr) return request.complete(request, -ENOMEM);
    const uint64_t first = std::max(request.offset, layer_.settings_.from) - request.offset;
    const uint64_t end = std::min(length_of(request), layer_.settings_.to - request.offset);
    read->number = first * 8 + number % ((end - first) * 8);
    pass(*read);
  }

  void tear(IoRequest& request, uint64_t number) noexcept {
    const bool registered = request.registered.exists();
    const uint64_t sectors = length_of(request) / kSectorBytes;
    uint64_t arrive = sectors == 0 ? 0 : number % sectors;
    if (registered) arrive = round_down(arrive, kBlockSectors);
    const uint64_t bytes = round_down(arrive * kSectorBytes, layer_.block_bytes_min_);
    Shadow* const torn = request.op == Op::kWrite && bytes > 0 ? shadow(request) : nullptr;
    if (torn == nullptr) return request.complete(request, -EIO);
    torn->length = bytes;
    if (!registered) torn->buffer = torn->buffer.first(torn->length);
    pass(*torn);
  }
  void completed(Shadow& shadow, int32_t error) noexcept override {
    if (!flips()) return complete_original(shadow, -EIO);
    if (error == 0) shadow.buffer[shadow.number / 8] ^= std::byte{1} << (shadow.number % 8);
    complete_original(shadow, error);
  }

  FaultLayer& layer_;
};

std::optional<uint64_t> FaultLayer::decide(const IoRequest& request) noexcept {
  if (!is_target(settings_.on, request.op) || !schedule_.is_open()) return std::nullopt;
  const bool in_range =
      request.offset < settings_.to && request.offset + length_of(request) > settings_.from;
  return request.op == Op::kFlush || in_range ? trigger_.roll() : std::nullopt;
}

device::Capabilities FaultLayer::over(device::Capabilities next) const noexcept {
  if (settings_.effect == FaultEffect::kFlip) next.registered_alignment = 0;
  return next;
}

std::unique_ptr<LayerQueue> FaultLayer::open(device::BlockQueue& next, ring::Ring& /*ring*/) {
  return std::make_unique<FaultQueue>(next, *this);
}

}  // namespace strata::layers
