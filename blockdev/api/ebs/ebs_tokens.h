// Block and page tokens of the EBS direct API, which listings return and later calls present.
//
// They are not secret and grant nothing: a block token names the content and an expiry, a page
// token the position in a listing. Thread rule: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "blockdev/volume/snapshot/repository/chunk.h"
#include "common/base/result.h"

namespace strata::cloud {

inline constexpr int64_t kTokenLifeSeconds = int64_t{7} * 24 * 3600;

[[nodiscard]] std::string block_token(const repository::ChunkId& chunk, int64_t expires);
// INVALID_BLOCK_TOKEN if the token is for another chunk or has expired. chunk: null for zeroes.
[[nodiscard]] Status check_block_token(std::string_view token, const repository::ChunkId* chunk,
                                       int64_t now);

// listing: identifies the listing, so that the token is invalid for any other.
[[nodiscard]] std::string page_token(std::string_view listing, uint32_t next_index);
// INVALID_PAGE_TOKEN if the token belongs to another listing.
[[nodiscard]] Result<uint32_t> read_page_token(std::string_view token, std::string_view listing);

}  // namespace strata::cloud
