// Receipts: what the markers in the logs say about the acknowledged changes of every member.
//
// With more drives than copies, no drive has everything, and the entry of a change does not last:
// logs are trimmed, and a drive that is filled gets none. So each marker carries the receipts on.
#pragma once

#include <vector>

#include "objstore/store/local/protocol/branch.h"

namespace strata::store::local {

using Receipts = std::vector<drive::Receipt>;

// Whether markers carry receipts. If each drive holds everything, its position says as much.
[[nodiscard]] constexpr bool needs_receipts(size_t replicas, size_t members) noexcept {
  return replicas > 1 && replicas < members;
}

// Keeps the highest for each drive.
void add_receipt(Receipts& receipts, const drive::Receipt& receipt);
// Adds those of the last marker of a log that ends at `position`, for the members of the record.
void add_last_receipts(Receipts& receipts, const ChangeLog& log, uint64_t position,
                       const drive::Identity& record);

// The complete members that are older copies, since their logs end before their receipts.
[[nodiscard]] std::vector<size_t> short_of_receipts(const Receipts& receipts,
                                                    const drive::Identity& record, LogStates logs);
// Whether the start must therefore wait for absent members. If not, those copies catch up like any
// drive that is behind.
[[nodiscard]] bool must_wait_for_absent(const std::vector<size_t>& older, LogStates logs,
                                        size_t replicas);

}  // namespace strata::store::local
