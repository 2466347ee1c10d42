// Computes, formats and parses chunk ids.
#include "blockdev/volume/snapshot/repository/chunk.h"

#include <cstring>

#include "common/base/check.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::repository {

std::string ChunkId::to_hex() const {
  return codec::to_hex(Bytes(hash));
}

ChunkId chunk_id(Bytes bytes) {
  CHECK(bytes.size() == kChunkBytes, "a chunk has its full size");
  ChunkId id;
  std::memcpy(id.hash.data(), digest::sha256(bytes).data(), kHashBytes);
  return id;
}

std::optional<ChunkId> parse_chunk_id(std::string_view text) {
  if (text.size() != 2 * kHashBytes) return std::nullopt;
  const std::optional<std::string> raw = codec::from_hex(text);
  if (!raw) return std::nullopt;
  ChunkId id;
  std::memcpy(id.hash.data(), raw->data(), kHashBytes);
  if (id.to_hex() != text) return std::nullopt;
  return id;
}

}  // namespace strata::repository
