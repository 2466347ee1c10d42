// Parses the Content-Range header of a resumable upload request.
//
//   bytes 0-262143/*  bytes 0-99/100    a chunk; the total size is unknown or known
//   bytes 0-*/*                         all that follows, to the end of the body
//   bytes */*  bytes */100              a status query without data. A total means that the
//                                       client has sent everything
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/result.h"
#include "common/net/http/message.h"

namespace strata::gcs {

struct ContentRange {
  std::optional<uint64_t> first;
  std::optional<uint64_t> last;  // inclusive
  std::optional<uint64_t> total;

  [[nodiscard]] bool is_status_query() const noexcept { return !first; }
  // Whether the range starts at 0 and is either open-ended or exactly `size_bytes` long.
  [[nodiscard]] bool ends_at(uint64_t size_bytes) const noexcept {
    return first == 0 && (!last || *last + 1 == size_bytes);
  }
};

// Without the header, the body is the whole object. `invalid` if the header is malformed or
// disagrees with the body's length.
[[nodiscard]] Result<ContentRange> parse_content_range(const http::RequestHead& head);

}  // namespace strata::gcs
