// A blob's Azure-only attributes, which are stored in object::Extras::azure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/api/azure/call/lease.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

enum class BlobType : uint8_t { kBlock, kAppend, kPage };
[[nodiscard]] std::string_view blob_type_name(BlobType type) noexcept;
[[nodiscard]] std::optional<BlobType> parse_blob_type(std::string_view name) noexcept;

inline constexpr uint64_t kBlobPageBytes = 512;
[[nodiscard]] constexpr bool is_page_blob_size(uint64_t bytes) noexcept {
  return bytes % kBlobPageBytes == 0 && bytes <= 8 * kTiB;
}

// Where a blob was copied from.
struct CopyInfo {
  std::string id;
  std::string source;  // without its signature
  io::WallTime completed{};
};

// What a version that Snapshot Blob made reports until its first change, for the blob is unchanged.
struct KeptValidators {
  std::string etag{};
  io::WallTime modified{};
};

struct BlobState {
  BlobType type = BlobType::kBlock;
  std::optional<io::WallTime> created;  // absent: when it was last written
  std::optional<io::WallTime> changed;  // set if the properties changed after the data
  uint64_t sequence = 0;                // of a page blob
  uint64_t appended = 0;                // blocks of an append blob
  bool sealed = false;                  // a sealed append blob accepts no more blocks
  std::optional<std::string> md5;       // raw, as set by a client; empty: explicitly none
  std::string tier;                     // last set, e.g. "P10"; empty: from the storage class
  io::WallTime tier_changed{};
  std::optional<KeptValidators> kept{};
  Lease lease;
  std::optional<CopyInfo> copy;
  bool directory = false;        // of the Data Lake API
  bool only_marked = false;      // `directory` comes from the metadata alone, and is not stored
  std::optional<uint16_t> mode;  // Data Lake permissions; absent: the default
  bool untyped = false;          // Content-Type was removed; no default applies
  std::string owner;             // of a Data Lake path; empty: the superuser
  std::string group;             // likewise
  std::string acl;               // empty if `mode` says it all

  std::optional<io::WallTime> expires;  // when a Data Lake file is deleted
  std::string encryption_context;       // a client's text, returned with the file
  std::string transaction_id;           // of the request that created or renamed the path
};

// Empty for the default state.
[[nodiscard]] std::string encode(const BlobState& state);
// kCorrupt for malformed input.
[[nodiscard]] Result<BlobState> decode_state(std::string_view text);
// An empty block blob with the mark of directory_mark.h is a directory too. One with data never is.
[[nodiscard]] Result<BlobState> state_of(const object::ObjectInfo& info);

// Properties as responses report them.
[[nodiscard]] std::string etag_of(const object::ObjectInfo& info);  // without quotes
[[nodiscard]] io::WallTime modified_of(const object::ObjectInfo& info, const BlobState& state);
// Empty if the blob has no content type.
[[nodiscard]] std::string_view content_type_of(const object::ObjectInfo& info,
                                               const BlobState& state) noexcept;
[[nodiscard]] std::string md5_of(const object::ObjectInfo& info, const BlobState& state);  // raw

}  // namespace strata::azure
