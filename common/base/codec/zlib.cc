// One-shot zlib compression and decompression with ISA-L.
#include "common/base/codec/zlib.h"

#include <isa-l/igzip_lib.h>

#include <limits>

#include "common/base/check.h"

namespace strata::codec {
namespace {

ByteVector deflate_framed(Bytes bytes, uint16_t frame) {
  // Incompressible data is stored in blocks of at most 64 KiB, with 5 bytes before each.
  constexpr size_t kFrameBytes = 64;
  constexpr size_t kStoredBlock = 32 * kKiB;
  ByteVector out(bytes.size() + bytes.size() / kStoredBlock * 8 + kFrameBytes);
  CHECK(out.size() < std::numeric_limits<uint32_t>::max(), "too much for one piece");
  std::vector<uint8_t> tables(ISAL_DEF_LVL1_DEFAULT);
  isal_zstream stream{};
  isal_deflate_stateless_init(&stream);
  stream.level = 1;
  stream.level_buf = tables.data();
  stream.level_buf_size = static_cast<uint32_t>(tables.size());
  stream.gzip_flag = frame;
  stream.end_of_stream = 1;
  stream.flush = NO_FLUSH;
  // The library only reads what it is given.
  stream.next_in = const_cast<uint8_t*>(reinterpret_cast<const uint8_t*>(bytes.data()));
  stream.avail_in = static_cast<uint32_t>(bytes.size());
  stream.next_out = reinterpret_cast<uint8_t*>(out.data());
  stream.avail_out = static_cast<uint32_t>(out.size());
  const int done = isal_deflate_stateless(&stream);
  CHECK(done == COMP_OK && stream.avail_in == 0, "deflate had too little room");
  out.resize(stream.total_out);
  return out;
}

}  // namespace

ByteVector deflate_zlib(Bytes bytes) {
  return deflate_framed(bytes, IGZIP_ZLIB);
}

ByteVector deflate_gzip(Bytes bytes) {
  return deflate_framed(bytes, IGZIP_GZIP);
}

Result<size_t> inflate_zlib(Bytes packed, MutableBytes out) {
  constexpr size_t kMost = std::numeric_limits<uint32_t>::max();
  Error damaged(Code::kInvalidArgument, "packed bytes are damaged");
  if (packed.size() > kMost || out.size() > kMost) return damaged;
  inflate_state state{};
  isal_inflate_init(&state);
  state.crc_flag = ISAL_ZLIB;
  state.next_in = const_cast<uint8_t*>(reinterpret_cast<const uint8_t*>(packed.data()));
  state.avail_in = static_cast<uint32_t>(packed.size());
  state.next_out = reinterpret_cast<uint8_t*>(out.data());
  state.avail_out = static_cast<uint32_t>(out.size());
  if (isal_inflate_stateless(&state) != ISAL_DECOMP_OK || state.block_state != ISAL_BLOCK_FINISH) {
    return damaged;
  }
  return out.size() - state.avail_out;
}

}  // namespace strata::codec
