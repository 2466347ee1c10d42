// Parses the Content-Range header of a resumable upload request.
//
//   bytes 0-262143/*  bytes 0-99/100    a piece, of an unknown or a known whole
//   bytes 0-*/*                         all that follows, to the end of the body
//   bytes */*  bytes */100              no bytes: how far is it? With a total the client says that
//                                       it has sent them all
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
  // Whether a piece that begins at the beginning reaches the end of so many bytes.
  [[nodiscard]] bool ends_at(uint64_t size_bytes) const noexcept {
    return first == 0 && (!last || *last + 1 == size_bytes);
  }
};

// Without the header the body is all of the object. invalid for another form, and where the length
// of the body is another than the range's.
[[nodiscard]] Result<ContentRange> parse_content_range(const http::RequestHead& head);

}  // namespace strata::gcs
