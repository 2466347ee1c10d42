// Tokens of the EBS direct API: what a listing gives, and later calls have to show.
//
// They are no secrets and give no right: a block's token says which bytes are meant and until when,
// a page's where a listing goes on. Thread rule: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "blockdev/chunks/chunk.h"
#include "common/base/result.h"

namespace strata::cloud {

inline constexpr int64_t kTokenLifeSeconds = int64_t{7} * 24 * 3600;

[[nodiscard]] std::string block_token(const chunks::ChunkId& chunk, int64_t expires);
// INVALID_BLOCK_TOKEN unless it is that of the chunk and has not expired; chunk: null for zeroes.
[[nodiscard]] Status check_block_token(std::string_view token, const chunks::ChunkId* chunk,
                                       int64_t now);

// listing: what is listed; a page of one is not one of another.
[[nodiscard]] std::string page_token(std::string_view listing, uint32_t next_index);
// INVALID_PAGE_TOKEN for another listing's.
[[nodiscard]] Result<uint32_t> read_page_token(std::string_view token, std::string_view listing);

}  // namespace strata::cloud
