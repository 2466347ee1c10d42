// The continuation markers of List Blobs and Path List.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::azure {

// Where an entry stands in the listing. No change to other entries moves it.
struct BlobPosition {
  // The order among the entries of one name. Markers hold these numbers.
  enum Kind : uint8_t { kDeleted, kSnapshot, kVersion, kCurrent, kPrefix, kEndOfName };
  std::string name{};
  Kind kind = kEndOfName;
  uint64_t number = 0;  // a snapshot's time, or a version's generation

  std::strong_ordering operator<=>(const BlobPosition&) const = default;
};

struct BlobMarker {
  BlobPosition after{};
  // Later versions of that name are left out, or a client that overwrites each version that it is
  // given would never reach the next name.
  uint64_t generation_max = UINT64_MAX;
};
// The marker of the listing's start is "". InvalidQueryParameterValue.
[[nodiscard]] Result<BlobMarker> parse_blob_marker(std::string_view text);
[[nodiscard]] std::string blob_marker_text(const BlobMarker& marker);

}  // namespace strata::azure
