// Quorums: which sets of drives know everything, and which may decide.
//
// Members that were declared lost count neither as present nor as absent.
#pragma once

#include <cstddef>
#include <span>

#include "objstore/store/local/drive/identity.h"

namespace strata::store::local {

using MemberSpan = std::span<const drive::MemberRecord>;
using DriveIds = std::span<const drive::Id128>;

// The drives that must have a write before it is acknowledged.
[[nodiscard]] constexpr size_t write_quorum(size_t replicas) noexcept {
  return replicas / 2 + 1;
}

// Whether every acknowledged write is on a drive that is present: the absent ones are too few to
// have acknowledged one alone.
[[nodiscard]] bool is_read_quorum(size_t present, size_t absent, size_t replicas) noexcept;
[[nodiscard]] bool is_read_quorum(MemberSpan list, size_t replicas, DriveIds present);

// Whether so many drives that serve hold all data, and so can fill another: every placement
// includes one of them, or no absent member can return.
[[nodiscard]] bool cover_everything(size_t serving, size_t members, size_t lost,
                                    size_t replicas) noexcept;

// Whether the drives may decide for the list: they are more than half of it, and every start has
// one of them. With one copy any drive may start alone, so that takes all of them.
[[nodiscard]] bool is_majority(MemberSpan list, size_t replicas, DriveIds present);

}  // namespace strata::store::local
