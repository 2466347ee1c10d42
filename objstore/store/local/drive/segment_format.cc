// Encodes and decodes segment record headers, operations and value locations.
#include "objstore/store/local/drive/segment_format.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/digest/checksum.h"
#include "common/base/parse.h"

namespace strata::drive {

namespace {

constexpr std::string_view kSegmentSuffix = ".seg";
constexpr std::string_view kDataMark = "DATA";
constexpr std::string_view kLastMark = "LAST";
constexpr size_t kMarkAt = 8;
constexpr size_t kNumbersAt = 12;
constexpr unsigned kKindShift = 4;
constexpr unsigned kTableMask = 0x0f;
// A length is written seven bits at a time, lowest first; the eighth says that more follow.
constexpr unsigned kLengthBits = 7;
constexpr unsigned kMoreBit = 0x80;

uint64_t header_sum(Bytes header, SegmentPoint at) {
  return digest::xxh3(header.subspan(kMarkAt, kRecordHeaderBytes - kMarkAt),
                      uint64_t{at.segment} << 32 | at.offset);
}

void append_length(std::string& to, uint64_t length) {
  for (; length >= kMoreBit; length >>= kLengthBits) {
    to.push_back(static_cast<char>(length | kMoreBit));
  }
  to.push_back(static_cast<char>(length));
}

std::optional<uint32_t> take_length(std::string_view& from) {
  uint64_t length = 0;
  for (unsigned shift = 0; shift < 32 && !from.empty(); shift += kLengthBits) {
    const auto part = static_cast<uint8_t>(from.front());
    from.remove_prefix(1);
    length |= uint64_t{part & (kMoreBit - 1)} << shift;
    if (part < kMoreBit && length <= UINT32_MAX) return static_cast<uint32_t>(length);
  }
  return std::nullopt;
}

bool take_text(std::string_view& from, std::string_view& text) {
  const std::optional<uint32_t> length = take_length(from);
  if (!length || *length > from.size()) return false;
  text = from.substr(0, *length);
  from.remove_prefix(*length);
  return true;
}

}  // namespace

EncodedLocation encode_location(const ValueLocation& location) {
  EncodedLocation encoded;
  store_little(encoded.data(), location.at.segment);
  store_little(encoded.data() + 4, location.at.offset);
  store_little(encoded.data() + 8, location.bytes);
  return encoded;
}

Result<ValueLocation> decode_location(std::string_view encoded) {
  const std::byte* const bytes = as_bytes(encoded).data();
  if (encoded.size() != sizeof(EncodedLocation) ||
      load_little<uint32_t>(bytes + 8) > kValueBytesMax) {
    return Error(Code::kCorrupt, "the place of a small blob has a wrong length");
  }
  return ValueLocation{.at = {load_little<uint32_t>(bytes), load_little<uint32_t>(bytes + 4)},
                       .bytes = load_little<uint32_t>(bytes + 8)};
}

EncodedReplayPoint encode_replay_point(const ReplayPoint& point) {
  EncodedReplayPoint encoded;
  std::byte* field = encoded.data();
  for (const uint32_t number :
       {point.from.segment, point.from.offset, point.through.segment, point.through.offset}) {
    store_little(field, number);
    field += sizeof number;
  }
  return encoded;
}

std::optional<ReplayPoint> decode_replay_point(std::string_view encoded) {
  if (encoded.size() != sizeof(EncodedReplayPoint)) return std::nullopt;
  const auto number = [&](size_t which) {
    return load_little<uint32_t>(as_bytes(encoded).data() + which * sizeof(uint32_t));
  };
  const ReplayPoint point{.from = {number(0), number(1)}, .through = {number(2), number(3)}};
  return point.from <= point.through ? std::optional(point) : std::nullopt;
}

std::string segment_name(uint32_t number) {
  return fmt::format("{:06}{}", number, kSegmentSuffix);
}

std::optional<uint32_t> segment_number(std::string_view name) {
  if (!name.ends_with(kSegmentSuffix)) return std::nullopt;
  const auto number = static_cast<uint32_t>(
      parse_u64(name.substr(0, name.size() - kSegmentSuffix.size())).value_or(0));
  if (number == 0 || segment_name(number) != name) return std::nullopt;
  return number;
}

EncodedHeader encode_header(const RecordHeader& header, SegmentPoint at) {
  EncodedHeader encoded;
  std::ranges::copy(as_bytes(header.last ? kLastMark : kDataMark), encoded.begin() + kMarkAt);
  std::byte* field = encoded.data() + kNumbersAt;
  for (const uint32_t number : {header.operation_bytes, header.value_bytes, header.flushed,
                                header.operation_sum, header.value_sum}) {
    store_little(field, number);
    field += sizeof number;
  }
  store_little(encoded.data(), header_sum(encoded, at));
  return encoded;
}

std::optional<RecordHeader> decode_header(Bytes bytes, SegmentPoint at) {
  if (bytes.size() < kRecordHeaderBytes) return std::nullopt;
  const std::string_view mark = as_text(bytes.subspan(kMarkAt, kDataMark.size()));
  if (mark != kDataMark && mark != kLastMark) return std::nullopt;
  if (load_little<uint64_t>(bytes.data()) != header_sum(bytes, at)) return std::nullopt;
  const auto number = [&](size_t which) {
    return load_little<uint32_t>(bytes.data() + kNumbersAt + which * sizeof(uint32_t));
  };
  return RecordHeader{.last = mark == kLastMark,
                      .operation_bytes = number(0),
                      .value_bytes = number(1),
                      .flushed = number(2),
                      .operation_sum = number(3),
                      .value_sum = number(4)};
}

void append_operation(std::string& to, const Operation& operation, std::string_view more) {
  to.push_back(
      static_cast<char>(static_cast<unsigned>(operation.kind) << kKindShift | operation.table));
  append_length(to, operation.key.size());
  to.append(operation.key);
  if (operation.kind == Operation::Kind::kValue) {
    append_length(to, operation.value_bytes);
  } else if (operation.kind != Operation::Kind::kRemove) {
    append_length(to, operation.value.size() + more.size());
    to.append(operation.value).append(more);
  }
}

std::optional<Operation> take_operation(std::string_view& from) {
  if (from.empty()) return std::nullopt;
  const auto first = static_cast<uint8_t>(from.front());
  from.remove_prefix(1);
  Operation operation{.kind = static_cast<Operation::Kind>(first >> kKindShift),
                      .table = static_cast<uint8_t>(first & kTableMask),
                      .key = {}};
  if (!take_text(from, operation.key)) return std::nullopt;
  switch (operation.kind) {
    case Operation::Kind::kRemove:
      return operation;
    case Operation::Kind::kPut:
    case Operation::Kind::kRemoveRange:
      if (take_text(from, operation.value)) return operation;
      break;
    case Operation::Kind::kValue:
      if (const std::optional<uint32_t> bytes = take_length(from)) {
        operation.value_bytes = *bytes;
        return operation;
      }
      break;
  }
  return std::nullopt;
}

}  // namespace strata::drive
