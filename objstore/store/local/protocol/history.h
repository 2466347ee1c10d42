// Histories: tells from their identities alone which drives belong together, which of them has the
// valid list of members, and which is an older copy of itself.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "objstore/store/local/drive/identity.h"

namespace strata::store::local {

enum class Kinship : uint8_t {
  kSameHistory,   // up to date, or behind because it was absent
  kOlderCopy,     // it has forgotten a generation that it took part in, and so perhaps writes
  kOtherHistory,  // it went on without the others, and they without it
  kGivenUp,       // the same, but they have removed it, and it has not removed them
};

struct Lineage {
  size_t newest = 0;             // the drive whose lists and history count
  std::vector<Kinship> kinship;  // by drive
};

// Zero if `observer` knows of no generation that the drive took part in.
[[nodiscard]] drive::Generation last_attended(const drive::Identity& observer,
                                              const drive::Id128& drive);

// For a start. `drives` are different drives of one cluster, at least one.
[[nodiscard]] Lineage trace_history(std::span<const drive::Identity> drives);

// For a drive that returns to a running server. kOtherHistory also if it is newer than `record`, or
// knows that a drive in service is an older copy: only a start can sort that out.
[[nodiscard]] Kinship kinship_of_returning(const drive::Identity& returning,
                                           const drive::Identity& record,
                                           std::span<const drive::Identity> in_service);

// Drives of formats 1 and 2 name no history. Whether this is one whose log, which ends at
// `position`, went on after the history of `record` began.
[[nodiscard]] bool has_outrun(const drive::Identity& drive, uint64_t position,
                              const drive::Identity& record);

}  // namespace strata::store::local
