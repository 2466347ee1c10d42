// Streaming gzip decompression with ISA-L.
#include "common/base/codec/gunzip.h"

#include <isa-l/igzip_lib.h>

#include <algorithm>
#include <array>
#include <limits>

namespace strata::codec {

struct Gunzip::State {
  inflate_state inflate{};
  std::array<uint8_t, 64 * kKiB> out{};
};

Gunzip::Gunzip() : state_(std::make_unique<State>()) {
  isal_inflate_init(&state_->inflate);
  state_->inflate.crc_flag = ISAL_GZIP;
}

Gunzip::~Gunzip() = default;

Result<Bytes> Gunzip::next(Bytes& input) {
  inflate_state& inflate = state_->inflate;
  while (!input.empty() || waiting_) {
    if (complete_) {
      // Another file follows the last one.
      isal_inflate_reset(&inflate);
      inflate.crc_flag = ISAL_GZIP;
      complete_ = false;
    }
    const size_t taken = std::min<size_t>(input.size(), std::numeric_limits<uint32_t>::max());
    // The library only reads what it is given.
    inflate.next_in = const_cast<uint8_t*>(reinterpret_cast<const uint8_t*>(input.data()));
    inflate.avail_in = static_cast<uint32_t>(taken);
    inflate.next_out = state_->out.data();
    inflate.avail_out = static_cast<uint32_t>(state_->out.size());
    if (isal_inflate(&inflate) < ISAL_DECOMP_OK) {
      return Error(Code::kInvalidArgument, "these bytes are no gzip, or are damaged");
    }
    input = input.subspan(taken - inflate.avail_in);
    complete_ = inflate.block_state == ISAL_BLOCK_FINISH;
    // A full buffer may leave more to come, without any more input.
    waiting_ = inflate.avail_out == 0 && !complete_;
    const size_t made = state_->out.size() - inflate.avail_out;
    if (made > 0) return Bytes(reinterpret_cast<const std::byte*>(state_->out.data()), made);
  }
  return Bytes();
}

}  // namespace strata::codec
