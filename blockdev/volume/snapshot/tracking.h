// The tracking file in a volume's folder: its base snapshot, change bitmaps and restore origin. The
// format is in docs/internals/snapshot-format.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::snapshot {

inline constexpr uint64_t kTrackingVersion = 1;
inline constexpr uint64_t kTrackingBytesMax = 8192;
inline constexpr size_t kLocationBytesMax = 1024;
// The default location: this program's own object server.
inline constexpr std::string_view kOwnLocation = "own";
// While a snapshot is in progress: the current bitmap and its successor.
inline constexpr size_t kGenerationsMax = 2;

// A snapshot, and where it is.
struct SnapshotReference {
  std::string id;  // 32 hexadecimal digits
  std::string name;
  std::string location;  // "own", or the URL of another repository
  friend bool operator==(const SnapshotReference&, const SnapshotReference&) = default;
};

struct Tracking {
  std::string volume_id;
  // The volume equals this snapshot, except for the chunks in `changes`.
  std::optional<SnapshotReference> base;
  // Generations of bitmaps, ascending: together the chunks that may have changed since the base.
  std::vector<uint64_t> changes;
  // The snapshot that supplies the chunks not yet in the image.
  std::optional<SnapshotReference> origin;
  friend bool operator==(const Tracking&, const Tracking&) = default;
};

// Characters that a URL may have, no space; at most kLocationBytesMax.
[[nodiscard]] Status check_location(std::string_view location);

[[nodiscard]] std::string encode_tracking(const Tracking& tracking);
// kUnsupported for a newer version; kCorrupt, with what is wrong, for anything else that
// encode_tracking would not have written.
[[nodiscard]] Result<Tracking> decode_tracking(Bytes file);

}  // namespace strata::snapshot
