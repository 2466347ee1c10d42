// SizeRange: how large an upload may be, by x-goog-content-length-range.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::gcs {

struct SizeRange {
  uint64_t bytes_min = 0;
  uint64_t bytes_max = std::numeric_limits<int64_t>::max();

  // Intersects the range with "MIN,MAX" (inclusive). `invalid` for any other text.
  [[nodiscard]] Status narrow(std::string_view text);
  [[nodiscard]] std::string text() const;
  // ended: no more bytes will come.
  [[nodiscard]] Status check(uint64_t bytes, bool ended) const;
};

}  // namespace strata::gcs
