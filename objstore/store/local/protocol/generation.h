// Begins a generation: makes a proposal valid by three rounds of writes to the drives' identities.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "objstore/store/local/protocol/proposal.h"

namespace strata::store::local {

// Replaces the identity of the drive with this index, durably. After false the drive is out of
// service, and has the old identity or the new one.
using StoreIdentity = std::function<bool(size_t drive, const drive::Identity& identity)>;

enum class Decision : uint8_t {
  kValid,
  kRefused,  // too few drives; no list has changed
  kInDoubt,  // too few drives were left, and one that failed may have the new lists
};

// The lowest number that none of the drives has promised, and that is above the epoch of
// `last_sequence`.
[[nodiscard]] uint64_t next_generation(std::span<const drive::Identity> drives,
                                       uint64_t last_sequence);

// `drives` are the identities of the drives in service. The generation has a number from
// next_generation(), and a random id. With kValid the proposal's record has the new history.
[[nodiscard]] Decision begin_generation(Proposal& proposal, drive::Generation generation,
                                        std::vector<drive::Identity> drives,
                                        const StoreIdentity& store);

// The identity with which a drive returns while there is no majority to begin a generation.
[[nodiscard]] drive::Identity with_promise_of(const drive::Identity& record, drive::Identity drive);

enum class StartMode : uint8_t { kRefused, kReadOnly, kWrites };

// What drives that know everything may do, after their attempt to begin a generation. With one copy
// no write is on two drives, so they need no common epoch, and take the next that none has used.
[[nodiscard]] StartMode start_mode(const Proposal& proposal, Decision decision);

}  // namespace strata::store::local
