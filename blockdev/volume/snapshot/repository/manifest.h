// Manifest: maps each chunk of a snapshot to a stored chunk. It is written last and atomically, so
// a snapshot is either complete or absent. The format is in docs/internals/snapshot-format.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/volume/snapshot/repository/chunk.h"
#include "common/base/bytes.h"
#include "common/base/codec/json_fields.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/result.h"

namespace strata::repository {

inline constexpr uint32_t kManifestVersion = 6;
inline constexpr size_t kSnapshotNameBytesMax = 128;
inline constexpr size_t kVolumeNameBytesMax = 64;
inline constexpr size_t kIdDigits = 32;  // of a volume's and of a snapshot's id
// The limit on non-zero chunks in one snapshot: 1 TiB of data.
inline constexpr uint64_t kManifestChunksMax = 2 * kMiB;
inline constexpr uint64_t kManifestEntryBytes = 4 + kHashBytes;
inline constexpr uint64_t kManifestBytesMax = 4 * kKiB + kManifestChunksMax * kManifestEntryBytes;

struct ManifestEntry {
  uint32_t index = 0;  // of the chunk in the volume
  ChunkId id;
  friend bool operator==(const ManifestEntry&, const ManifestEntry&) = default;
};

struct Manifest {
  std::string name;
  std::string id;           // 32 hexadecimal digits, random
  std::string volume_name;  // as it was called when the snapshot was taken
  std::string volume_id;
  std::string parent_id;  // of the snapshot that this one was made from; empty: none
  uint64_t size_bytes = 0;
  int64_t created_ms = 0;                          // wall time of the instant
  uint64_t new_bytes = 0;                          // of chunks first stored for this snapshot
  std::optional<crypto::SealedKey> data_key = {};  // the chunks are encrypted with it
  std::vector<ManifestEntry> chunks;               // ascending; all-zero chunks are omitted
  uint32_t sector_bytes = 512;                     // of the volume: 512 or 4096
  friend bool operator==(const Manifest&, const Manifest&) = default;

  // Nullptr for a chunk of zeroes.
  [[nodiscard]] const ChunkId* find(uint64_t index) const noexcept;
};

// A letter or digit, then letters, digits, '.', '_' or '-', at most kSnapshotNameBytesMax.
[[nodiscard]] Status check_snapshot_name(std::string_view name);

// Uses the oldest format version that can express it, so older releases can read most snapshots.
[[nodiscard]] ByteVector encode_manifest(const Manifest& manifest);

// kUnsupported for a newer version; kCorrupt, with what is wrong, for anything else that
// encode_manifest would not have written.
[[nodiscard]] Result<Manifest> decode_manifest(Bytes file);

// A stretch of a volume in which two snapshots differ, in bytes.
struct ChangedRange {
  uint64_t offset = 0;
  uint64_t length = 0;
  friend bool operator==(const ChangedRange&, const ChangedRange&) = default;
  JSON_FIELDS(ChangedRange, offset, length)
};
// The ranges where `to` differs from `from`: ascending, merged, and clipped to the larger size.
[[nodiscard]] std::vector<ChangedRange> changed_ranges(const Manifest& from, const Manifest& to);

}  // namespace strata::repository
