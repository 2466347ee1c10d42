// Parses Range headers and resolves a range or part number to an offset and length.
#pragma once

#include <optional>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/object_store.h"
#include "objstore/object/records/record_format.h"

namespace strata::object {

struct Extent {
  uint64_t first = 0;
  uint64_t length = 0;
};

// Parses a Range header with one byte range. Returns nullopt if it is empty, malformed or has
// several ranges; the whole object is then served.
[[nodiscard]] std::optional<ByteRange> parse_range(std::string_view header) noexcept;

// Resolves a range against the object's size. kOutOfRange/invalid_range, with the size in the
// message, if it selects nothing; kInvalidArgument if it is no range at all.
[[nodiscard]] Result<Extent> resolve_range(const ByteRange& range, uint64_t size_bytes);

// The bytes of the n-th part, counted from 1 in the order of the object; a simple object is its own
// first part. kOutOfRange/invalid_part_number past the last.
[[nodiscard]] Result<Extent> resolve_part(const ObjectRecord& record, uint32_t part_number);

}  // namespace strata::object
