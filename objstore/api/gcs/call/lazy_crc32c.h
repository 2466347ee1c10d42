// Computes the CRC32C of an object on first use, if another API wrote it without one. Google's
// client libraries require a CRC32C for every object.
//
// Thread rule: any event loop. All that is passed outlives the task.
#pragma once

#include <cstdint>
#include <optional>

#include "objstore/api/gcs/call/call.h"
#include "objstore/object/encryption/vault.h"

namespace strata::gcs {

// Fills in the CRC32C from the cache if needed, and returns whether it is known. Does no I/O.
[[nodiscard]] bool lookup_crc32c(const Call& call, object::ObjectInfo& info);

// The same, but reads the object if it must. False if it is unreadable or has changed.
[[nodiscard]] async::Task<bool> ensure_crc32c(
    const Call& call, object::ObjectInfo& info,
    const std::optional<encryption::CustomerKey>& key = encryption::kNoCustomerKey);

// False if the "fields" parameter excludes the CRC32C from the response.
[[nodiscard]] bool wants_crc32c(const Call& call);

// Limits how much data one listing page may read to compute checksums.
class CrcBudget {
 public:
  explicit CrcBudget(const Call& call) : call_(call), wanted_(wants_crc32c(call)) {}
  [[nodiscard]] async::Task<void> learn(object::ObjectInfo& info);
  // True if the page must end after its current entries.
  [[nodiscard]] bool is_spent() const noexcept;

 private:
  const Call& call_;
  const bool wanted_;
  uint64_t read_bytes_ = 0;
};

}  // namespace strata::gcs
