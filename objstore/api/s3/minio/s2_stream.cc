// Decodes the chunks of a stream, and the literals and copies of a block.
#include "objstore/api/s3/minio/s2_stream.h"

#include <bit>

#include "common/base/digest/checksum.h"
#include "common/base/field_reader.h"

namespace strata::s3 {
namespace {

constexpr uint64_t kS2BlockBytesMax = 4 * kMiB;
constexpr uint64_t kS2Compressed = 0;
constexpr uint64_t kS2Stored = 1;
constexpr uint64_t kS2FirstSkippable = 0x80;
constexpr uint32_t kS2CrcMask = 0xa282ead8;

Error bad_s2() {
  return {Code::kInvalidArgument, "the S2 or Snappy stream is damaged"};
}

// Little-endian, of one to four bytes.
uint64_t take_s2_number(FieldReader& in, uint64_t width) {
  uint64_t value = 0;
  for (uint64_t i = 0; i < width; ++i) value |= uint64_t{in.little<uint8_t>()} << (8 * i);
  return value;
}

// Returns the copy's length. `offset` is that of the block's last copy, before and after.
uint64_t read_s2_copy(uint64_t tag, FieldReader& in, uint64_t& offset) {
  if ((tag & 3) != 1) {
    offset = take_s2_number(in, (tag & 3) == 2 ? 2 : 4);
    return (tag >> 2) + 1;
  }
  const uint64_t length_code = tag >> 2 & 7;
  const uint64_t stated = (tag >> 5) << 8 | in.little<uint8_t>();
  if (stated != 0) offset = stated;
  if (stated != 0 || length_code < 5) return length_code + 4;
  constexpr uint64_t kRepeatBases[] = {8, 260, 65'540};
  return kRepeatBases[length_code - 5] + take_s2_number(in, length_code - 4);
}

Result<std::string> decode_s2_block(FieldReader in) {
  const uint64_t size = in.number();
  if (size > kS2BlockBytesMax) return bad_s2();
  std::string out;
  out.reserve(size);
  uint64_t offset = 0;
  while (!in.rest().empty() && out.size() < size) {
    const uint64_t tag = in.little<uint8_t>();
    if ((tag & 3) == 0) {
      const uint64_t length_code = tag >> 2;
      out += in.bytes(1 + (length_code < 60 ? length_code : take_s2_number(in, length_code - 59)));
      continue;
    }
    const uint64_t end = out.size() + read_s2_copy(tag, in, offset);
    if (offset == 0 || offset > out.size() || end > size) return bad_s2();
    // A copy may overlap its own output, which then repeats.
    const size_t from = out.size() - offset;
    while (out.size() < end) out.append(out, from, end - out.size());
  }
  if (!in.ok() || !in.rest().empty() || out.size() != size) return bad_s2();
  return out;
}

}  // namespace

bool is_s2_stream(std::string_view bytes) {
  using namespace std::string_view_literals;
  return bytes.starts_with("\xff\x06\0\0S2sTwO"sv) || bytes.starts_with("\xff\x06\0\0sNaPpY"sv);
}

Result<std::string> take_s2_data(std::string_view& stream) {
  std::string data;
  while (data.empty() && !stream.empty()) {
    FieldReader in{stream};
    const uint64_t kind = in.little<uint8_t>();
    FieldReader chunk{in.bytes(take_s2_number(in, 3))};
    if (!in.ok()) return bad_s2();
    stream = in.rest();
    if (kind >= kS2FirstSkippable) continue;
    const uint64_t stated = chunk.little<uint32_t>();
    if (kind == kS2Compressed) {
      TRY_ASSIGN(data, decode_s2_block(chunk));
    } else if (kind == kS2Stored && chunk.rest().size() <= kS2BlockBytesMax) {
      data = chunk.rest();
    } else {
      return bad_s2();
    }
    const std::string crc = digest::checksum(digest::ChecksumAlgorithm::kCrc32c, as_bytes(data));
    if (std::rotr(load_big<uint32_t>(as_bytes(crc).data()), 15) + kS2CrcMask != stated)
      return bad_s2();
  }
  return data;
}

}  // namespace strata::s3
