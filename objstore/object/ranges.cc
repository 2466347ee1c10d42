// The Range header parser, and bounds checks for ranges and part numbers.
#include "objstore/object/ranges.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/error_values.h"
#include "common/base/parse.h"

namespace strata::object {
namespace {

constexpr size_t kRangeBytesMax = 256;

Error invalid_range(uint64_t size_bytes) {
  return Error(Code::kOutOfRange, reason::kInvalidRange,
               fmt::format("the range lies outside the object, which has {} bytes", size_bytes));
}

}  // namespace

std::optional<ByteRange> parse_range(std::string_view header) noexcept {
  if (header.empty() || header.size() > kRangeBytesMax) return std::nullopt;
  const size_t equals = header.find('=');
  if (equals == std::string_view::npos || !ascii_iequals(trim(header.substr(0, equals)), "bytes")) {
    return std::nullopt;
  }
  const std::string_view spec = trim(header.substr(equals + 1));
  const size_t dash = spec.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const std::string_view first = trim(spec.substr(0, dash));
  const std::string_view last = trim(spec.substr(dash + 1));
  ByteRange range;
  if (first.empty()) {
    range.suffix = parse_u64(last);
    if (!range.suffix) return std::nullopt;
    return range;
  }
  range.first = parse_u64(first);
  if (!range.first) return std::nullopt;
  if (last.empty()) return range;
  range.last = parse_u64(last);
  if (!range.last || *range.last < *range.first) return std::nullopt;
  return range;
}

Result<Extent> resolve_range(const ByteRange& range, uint64_t size_bytes) {
  if (range.suffix) {
    if (range.first || range.last) {
      return Error(Code::kInvalidArgument, "a range has either a first byte or a suffix length");
    }
    // A suffix range is valid even for an empty object.
    if (*range.suffix == 0) return invalid_range(size_bytes);
    const uint64_t length = std::min(*range.suffix, size_bytes);
    return Extent{size_bytes - length, length};
  }
  if (!range.first || (range.last && *range.last < *range.first)) {
    return Error(Code::kInvalidArgument,
                 "a range has a first byte, and a last byte that is not before it");
  }
  if (*range.first >= size_bytes) return invalid_range(size_bytes);
  const uint64_t last = std::min(range.last.value_or(size_bytes - 1), size_bytes - 1);
  return Extent{*range.first, last - *range.first + 1};
}

Result<Extent> resolve_part(const ObjectRecord& record, uint32_t part_number) {
  const uint32_t parts = std::max<uint32_t>(record.parts, 1);
  if (part_number < 1 || part_number > parts) {
    return Error(Code::kOutOfRange, reason::kInvalidPartNumber,
                 fmt::format("there is no part {}: the object has {}", part_number, parts))
        .with(error_value::kStated, part_number)
        .with(error_value::kActual, parts);
  }
  if (record.parts == 0) return Extent{0, record.size_bytes};
  Extent extent;
  for (uint32_t i = 0; i + 1 < part_number; ++i) extent.first += record.segments[i].size_bytes;
  extent.length = record.segments[part_number - 1].size_bytes;
  return extent;
}

}  // namespace strata::object
