// Encodes and validates block and page tokens.
#include "blockdev/api/ebs/ebs_tokens.h"

#include <array>

#include "blockdev/api/ebs/ebs_errors.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::cloud {
namespace {

constexpr size_t kBlockTokenBytes = 8 + repository::kHashBytes;
constexpr size_t kPageTokenBytes = 4 + 8;

}  // namespace

std::string block_token(const repository::ChunkId& chunk, int64_t expires) {
  std::array<std::byte, kBlockTokenBytes> raw;
  store_little<uint64_t>(raw.data(), static_cast<uint64_t>(expires));
  std::memcpy(raw.data() + 8, chunk.hash.data(), repository::kHashBytes);
  return codec::to_base64(as_text(raw));
}

Status check_block_token(std::string_view token, const repository::ChunkId* chunk, int64_t now) {
  const auto raw = codec::from_base64(token);
  if (chunk == nullptr || !raw || raw->size() != kBlockTokenBytes ||
      std::memcmp(raw->data() + 8, chunk->hash.data(), repository::kHashBytes) != 0) {
    return ebs_error(ebs::kBlockToken, "The block token is not one of this block.");
  }
  if (load_little<uint64_t>(as_bytes(*raw).data()) >= static_cast<uint64_t>(now)) return {};
  return ebs_error(ebs::kBlockToken, "The block token has expired.");
}

std::string page_token(std::string_view listing, uint32_t next_index) {
  std::array<std::byte, kPageTokenBytes> raw;
  store_little<uint32_t>(raw.data(), next_index);
  store_little<uint64_t>(raw.data() + 4, digest::xxh3(as_bytes(listing)));
  return codec::to_base64(as_text(raw));
}

Result<uint32_t> read_page_token(std::string_view token, std::string_view listing) {
  const auto raw = codec::from_base64(token);
  if (raw && raw->size() == kPageTokenBytes) {
    const auto index = load_little<uint32_t>(as_bytes(*raw).data());
    if (page_token(listing, index) == token) return index;
  }
  return ebs_error(ebs::kPageToken, "The page token is not one of this listing.");
}

}  // namespace strata::cloud
