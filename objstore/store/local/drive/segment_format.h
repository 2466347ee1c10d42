// The on-disk format of a segment: a log file with one record for each write to the index,
// including the values of kData. No I/O here.
//
//   record   header, operations, values, zeros up to a multiple of 8
//
// docs/internals/drive-format.md has the fields and a worked example.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::drive {

// A segment is written in whole blocks.
inline constexpr uint64_t kSegmentBlockBytes = 4096;
inline constexpr uint64_t kRecordAlignment = 8;
inline constexpr uint64_t kRecordHeaderBytes = 32;
// Offsets in a segment have 32 bits.
inline constexpr uint64_t kSegmentBytesLimit = UINT32_MAX;

struct SegmentPoint {
  uint32_t segment = 1;  // its number
  uint32_t offset = 0;
  friend auto operator<=>(const SegmentPoint&, const SegmentPoint&) = default;
};

inline constexpr uint32_t kValueBytesMax = 16 * kMiB;

// Where a value of kData lies.
struct ValueLocation {
  SegmentPoint at;
  uint32_t bytes = 0;
  friend bool operator==(const ValueLocation&, const ValueLocation&) = default;
};
using EncodedLocation = std::array<std::byte, 12>;
[[nodiscard]] EncodedLocation encode_location(const ValueLocation& location);
[[nodiscard]] Result<ValueLocation> decode_location(std::string_view encoded);

// How much of the segment log the tables include.
struct ReplayPoint {
  SegmentPoint from;     // every table has all records in front of this
  SegmentPoint through;  // no table has a record behind this
};
using EncodedReplayPoint = std::array<std::byte, 16>;
[[nodiscard]] EncodedReplayPoint encode_replay_point(const ReplayPoint& point);
[[nodiscard]] std::optional<ReplayPoint> decode_replay_point(std::string_view encoded);

// "000001.seg", and back.
[[nodiscard]] std::string segment_name(uint32_t number);
[[nodiscard]] std::optional<uint32_t> segment_number(std::string_view name);

struct RecordHeader {
  bool last = false;  // it ends its segment, and the next one exists
  uint32_t operation_bytes = 0;
  uint32_t value_bytes = 0;
  uint32_t flushed = 0;  // up to here the segment had been flushed when the record was made
  uint32_t operation_sum = 0;
  uint32_t value_sum = 0;
};
[[nodiscard]] constexpr uint64_t record_bytes(uint64_t operation_bytes, uint64_t value_bytes) {
  return round_up(kRecordHeaderBytes + operation_bytes + value_bytes, kRecordAlignment);
}
// A header is valid only at the point for which it was made.
using EncodedHeader = std::array<std::byte, kRecordHeaderBytes>;
[[nodiscard]] EncodedHeader encode_header(const RecordHeader& header, SegmentPoint at);
[[nodiscard]] std::optional<RecordHeader> decode_header(Bytes bytes, SegmentPoint at);

struct Operation {
  // kValue puts the next `value_bytes` of the record's values; kRemoveRange ends before `value`.
  enum class Kind : uint8_t { kPut = 1, kRemove = 2, kRemoveRange = 3, kValue = 4 };
  Kind kind = Kind::kPut;
  uint8_t table = 0;
  std::string_view key;
  std::string_view value{};
  uint32_t value_bytes = 0;
};
// more: follows the operation's value.
void append_operation(std::string& to, const Operation& operation, std::string_view more = {});
// Takes one off the front; nullopt if none is there.
[[nodiscard]] std::optional<Operation> take_operation(std::string_view& from);

}  // namespace strata::drive
