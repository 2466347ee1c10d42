// Walks the records of segments, and classifies a bad one as a torn tail or as damage.
#include "objstore/store/local/drive/segment_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "common/base/digest/crc32c.h"
#include "common/base/zeros.h"
#include "objstore/store/local/drive/index.h"

namespace strata::drive {

namespace {

constexpr uint64_t kReplayPieceBytes = 128 * kKiB;

// The highest `flushed` of the headers in a piece that was read at `begin`. 0 if it has none.
uint32_t latest_flushed(Bytes piece, SegmentPoint begin) {
  uint32_t flushed = 0;
  for (size_t block = 0; block < piece.size(); block += kSegmentBlockBytes) {
    // Most of a segment's rest is zeros. A header may reach into the next block.
    const Bytes rest = piece.subspan(block);
    if (is_zero(rest.first(std::min(rest.size(), kSegmentBlockBytes + kRecordHeaderBytes))))
      continue;
    for (size_t i = 0; i < std::min(rest.size(), kSegmentBlockBytes); i += kRecordAlignment) {
      const SegmentPoint at{begin.segment, static_cast<uint32_t>(begin.offset + block + i)};
      const std::optional<RecordHeader> header = decode_header(rest.subspan(i), at);
      if (header) flushed = std::max(flushed, header->flushed);
    }
  }
  return flushed;
}

Error damaged_segment(const std::string& path, std::string_view how) {
  return Error(Code::kCorrupt, kReasonIndexDamaged, fmt::format("the segment {} {}", path, how));
}

Result<uint64_t> size_of_segment(const SegmentFiles& segments, uint32_t number) {
  const auto info = segments.files().info(segments.path(number));
  if (info.ok()) return std::min(info->size_bytes, kSegmentBytesLimit);
  if (info.error().code != Code::kNotFound) return info.error();
  return damaged_segment(segments.path(number), "is missing");
}

Error lost_end(const SegmentFiles& segments, SegmentPoint end, SegmentPoint flushed) {
  return damaged_segment(
      segments.path(end.segment),
      fmt::format("has lost its end: it stops at byte {}, and records up to byte {} of {} had been "
                  "flushed",
                  end.offset, flushed.offset, segment_name(flushed.segment)));
}

class SegmentWalk {
 public:
  SegmentWalk(const SegmentFiles& segments, SegmentPoint from, SegmentPoint flushed,
              const EachRecord& each)
      : segments_(segments), reader_(segments), each_(each), at_(from), flushed_(flushed) {}

  // Up to the first bad record. True: there is none, and the segment is complete.
  Result<bool> read_records() {
    TRY_ASSIGN(size_, size_of_segment(segments_, at_.segment));
    if (at_.offset > size_) {
      return lost_end(segments_, {at_.segment, static_cast<uint32_t>(size_)}, flushed_);
    }
    for (;;) {
      TRY_ASSIGN(std::optional<Found> record, read_record());
      if (!record) {
        reader_.forget();
        TRY_ASSIGN(record, read_record());
      }
      if (!record) return false;
      TRY(hand_over(record->header.flushed));
      if (record->header.last) return true;
      at_.offset += static_cast<uint32_t>(
          record_bytes(record->header.operation_bytes, record->header.value_bytes));
      unproven_.push_back(std::move(*record));
    }
  }

  // After read_records() returned false: delivers the last records that are not torn.
  Status find_end() {
    TRY(check_rest());
    if (at_ < flushed_) return lost_end(segments_, at_, flushed_);
    if (flushed_.segment == at_.segment) TRY(hand_over(flushed_.offset));
    for (const Found& record : unproven_) {
      TRY_ASSIGN(bool whole, has_its_values(record));
      if (!whole) {
        reader_.forget();
        TRY_ASSIGN(whole, has_its_values(record));
      }
      if (!whole) {
        at_ = record.at;
        break;
      }
      TRY(each_(record.operations, record.values()));
    }
    return {};
  }
  [[nodiscard]] SegmentPoint end() const { return at_; }

 private:
  struct Found {
    SegmentPoint at;
    RecordHeader header;
    std::string operations;
    [[nodiscard]] SegmentPoint values() const {
      return {at.segment,
              static_cast<uint32_t>(at.offset + kRecordHeaderBytes + operations.size())};
    }
  };

  [[nodiscard]] std::string path() const { return segments_.path(at_.segment); }

  Result<std::optional<Found>> read_record() {
    TRY_ASSIGN(const Bytes first, reader_.read(at_, kRecordHeaderBytes));
    const std::optional<RecordHeader> header = decode_header(first, at_);
    if (!header) return std::optional<Found>();
    if (at_.offset + record_bytes(header->operation_bytes, header->value_bytes) > size_) {
      return std::optional<Found>();
    }
    TRY_ASSIGN(const Bytes read, reader_.read(at_, kRecordHeaderBytes + header->operation_bytes));
    const Bytes operations = read.subspan(std::min<size_t>(kRecordHeaderBytes, read.size()));
    if (digest::crc32c(operations) != header->operation_sum) return std::optional<Found>();
    return std::optional(Found{.at = at_, .header = *header, .operations = to_string(operations)});
  }

  // The records that begin in front of this offset had been flushed.
  Status hand_over(uint32_t flushed) {
    for (; !unproven_.empty() && unproven_.front().at.offset < flushed; unproven_.pop_front()) {
      TRY(each_(unproven_.front().operations, unproven_.front().values()));
    }
    return {};
  }

  Result<bool> has_its_values(const Found& record) {
    uint32_t sum = 0;
    SegmentPoint at = record.values();
    for (uint64_t left = record.header.value_bytes; left > 0;) {
      TRY_ASSIGN(const Bytes piece, reader_.read(at, std::min(left, kReplayPieceBytes)));
      if (piece.empty()) return false;
      sum = digest::crc32c(piece, sum);
      at.offset += static_cast<uint32_t>(piece.size());
      left -= piece.size();
    }
    return sum == record.header.value_sum;
  }

  // No record begins at at_. Any later one may begin at any multiple of kRecordAlignment.
  Status check_rest() {
    uint32_t flushed = 0;
    for (uint64_t from = at_.offset; from < size_ && flushed <= at_.offset;
         from += kReplayPieceBytes) {
      const SegmentPoint point{at_.segment, static_cast<uint32_t>(from)};
      TRY_ASSIGN(const Bytes piece, reader_.read(point, kReplayPieceBytes + kRecordHeaderBytes));
      flushed = std::max(flushed, latest_flushed(piece, point));
    }
    if (flushed <= at_.offset) return hand_over(flushed);
    // Another process may have appended this record and the later one since the first read.
    reader_.forget();
    TRY_ASSIGN(const std::optional<Found> now, read_record());
    if (now) return hand_over(at_.offset);
    return damaged_segment(
        path(), fmt::format("is damaged at byte {}, in front of records that were flushed after it",
                            at_.offset));
  }

  const SegmentFiles& segments_;
  MediumReader reader_;
  const EachRecord& each_;
  SegmentPoint at_;
  const SegmentPoint flushed_;
  uint64_t size_ = 0;
  std::deque<Found> unproven_;  // no later record has said yet that these were flushed
};

}  // namespace

Result<SegmentPoint> replay_segments(const SegmentFiles& segments, ReplayRange range,
                                     const EachRecord& each) {
  TRY_ASSIGN(std::vector<uint32_t> numbers, segments.numbers());
  if (!range.from && numbers.empty() && range.flushed == SegmentPoint()) return SegmentPoint();
  // The newest is empty until the one before it is complete.
  if (!numbers.empty()) {
    TRY_ASSIGN(const io::FileInfo newest, segments.files().info(segments.path(numbers.back())));
    if (newest.size_bytes == 0) numbers.pop_back();
  }
  for (SegmentPoint at = range.from.value_or(SegmentPoint());; at = {at.segment + 1, 0}) {
    SegmentWalk walk(segments, at, range.flushed, each);
    TRY_ASSIGN(const bool complete, walk.read_records());
    if (complete) continue;
    TRY(walk.find_end());
    if (numbers.empty() || numbers.back() <= at.segment) return walk.end();
    return damaged_segment(segments.path(at.segment),
                           fmt::format("ends at byte {}, though others follow", walk.end().offset));
  }
}

Status check_segments_exist(const SegmentFiles& segments, ReplayRange range) {
  TRY_ASSIGN(const std::vector<uint32_t> numbers, segments.numbers());
  const uint32_t last = std::max(range.flushed.segment, numbers.empty() ? 0 : numbers.back());
  for (uint32_t number = range.from.value_or(SegmentPoint()).segment; number <= last; ++number) {
    TRY_ASSIGN(const uint64_t size, size_of_segment(segments, number));
    const SegmentPoint end{number, static_cast<uint32_t>(size)};
    if (number == range.flushed.segment && end < range.flushed) {
      return lost_end(segments, end, range.flushed);
    }
  }
  return {};
}

Status check_seal(const SegmentFiles& segments, SegmentPoint end) {
  TRY_ASSIGN(const uint64_t size, size_of_segment(segments, end.segment));
  if (size < end.offset) return lost_end(segments, {end.segment, static_cast<uint32_t>(size)}, end);
  const SegmentPoint at{end.segment, static_cast<uint32_t>(end.offset - kRecordHeaderBytes)};
  for (int reads = 0; reads < 2; ++reads) {
    MediumReader reader(segments);
    const Result<Bytes> header = reader.read(at, kRecordHeaderBytes);
    if (!header.ok() && header.error().code != Code::kIo) return header.error();
    if (header.ok() && decode_header(*header, at)) return {};
  }
  return damaged_segment(segments.path(end.segment),
                         fmt::format("is damaged at its end, byte {}", at.offset));
}

Result<bool> walk_segment(const SegmentFiles& segments, uint32_t number, const EachRecord& each) {
  return SegmentWalk(segments, {number, 0}, {number + 1, 0}, each).read_records();
}

}  // namespace strata::drive
