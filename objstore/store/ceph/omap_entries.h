// Encodes the keys and checksummed values in a shard's omap.
//
//   r ROW               a row; ROW is its key without NULs, in the same order
//   b PLACEMENT BLOB    the bytes of a small body
//   o BLOB              a large body that a row refers to
//   d BLOB              a body that was dropped, and may still be read
//   c NUMBER            names that a commit changed while the shard is being split
//
// PLACEMENT is a hash in 16 hex digits, BLOB an id in 32. A value begins with a checksum over its
// name and all the rest, the hash of its placement, and the sequence of its commit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/store/store.h"

namespace strata::ceph_store {

inline constexpr char kRowKind = 'r';
inline constexpr char kBodyKind = 'b';
inline constexpr char kOwnedKind = 'o';
inline constexpr char kDroppedKind = 'd';
inline constexpr char kChangeKind = 'c';

[[nodiscard]] uint64_t hash_of(std::string_view placement) noexcept;

// Names of rows sort as their keys do, and have no NUL: Ceph's C interface ends names there.
[[nodiscard]] std::string row_name(std::string_view key);
[[nodiscard]] std::optional<std::string> key_of_row(std::string_view name);
[[nodiscard]] std::string body_name(uint64_t placement, const store::BlobId& blob);
// The common prefix of one placement's small blobs.
[[nodiscard]] std::string bodies_of(uint64_t placement);
[[nodiscard]] std::string blob_name(char kind, const store::BlobId& blob);
// Of any name that ends with a blob's id.
[[nodiscard]] std::optional<store::BlobId> blob_of(std::string_view name);

// Returns an exclusive start key for a listing that includes `name`, and few names before it.
[[nodiscard]] std::string name_before(std::string_view name);
// The common prefix of all names in [from, to); `to` may be empty, for no end.
[[nodiscard]] std::string common_start(std::string_view from, std::string_view to);

// Encodes and decodes the list of changed names that commits log during a split.
void append_name(std::string& list, std::string_view name);
[[nodiscard]] Result<std::vector<std::string>> names_of(std::string_view list);

struct Value {
  uint64_t placement = 0;
  uint64_t sequence = 0;
  std::string_view bytes;
};
[[nodiscard]] std::string seal_value(std::string_view name, const Value& value);
// kCorrupt if it is not what was written under that name. A view into `sealed`.
[[nodiscard]] Result<Value> open_value(std::string_view name, std::string_view sealed);

}  // namespace strata::ceph_store
