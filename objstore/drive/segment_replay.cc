#include "objstore/drive/segment_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "common/digest/crc32c.h"
#include "objstore/drive/index.h"

namespace strata::drive {

namespace {

constexpr uint64_t kReplayPieceBytes = 128 * kKiB;

Error damaged_segment(const std::string& path, std::string_view how) {
  return Error(Code::kCorrupt, kReasonIndexDamaged, fmt::format("the segment {} {}", path, how));
}

class SegmentWalk {
 public:
  SegmentWalk(const SegmentFiles& segments, SegmentPoint from, const EachRecord& each)
      : segments_(segments), reader_(segments), each_(each), at_(from) {}

  // True: the segment is complete, and the next one follows.
  Result<bool> run() {
    const auto info = segments_.files().info(path());
    if (!info.ok()) {
      return info.error().code == Code::kNotFound ? damaged_segment(path(), "is missing")
                                                  : info.error();
    }
    size_ = std::min(info->size_bytes, kSegmentBytesLimit);
    if (at_.offset > size_) return damaged_segment(path(), "has lost its end");
    for (;;) {
      TRY_ASSIGN(std::optional<Found> record, read_record());
      if (!record) break;
      TRY(hand_over(record->header.flushed));
      if (record->header.last) return true;
      at_.offset += static_cast<uint32_t>(
          record_bytes(record->header.operation_bytes, record->header.value_bytes));
      unproven_.push_back(std::move(*record));
    }
    TRY(check_rest());
    for (const Found& record : unproven_) {
      TRY_ASSIGN(const bool whole, has_its_values(record));
      if (!whole) {
        at_ = record.at;
        break;
      }
      TRY(each_(record.operations, record.values()));
    }
    return false;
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
      SegmentPoint point{at_.segment, static_cast<uint32_t>(from)};
      TRY_ASSIGN(const Bytes piece, reader_.read(point, kReplayPieceBytes + kRecordHeaderBytes));
      for (size_t i = 0; i < std::min<size_t>(piece.size(), kReplayPieceBytes);
           i += kRecordAlignment) {
        point.offset = static_cast<uint32_t>(from + i);
        const std::optional<RecordHeader> later = decode_header(piece.subspan(i), point);
        if (later) flushed = std::max(flushed, later->flushed);
      }
    }
    if (flushed <= at_.offset) return hand_over(flushed);
    // Another process may have written both since the first look.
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
  uint64_t size_ = 0;
  std::deque<Found> unproven_;  // no later record has said yet that these were flushed
};

}  // namespace

Result<SegmentPoint> replay_segments(const SegmentFiles& segments, std::optional<SegmentPoint> from,
                                     const EachRecord& each) {
  TRY_ASSIGN(std::vector<uint32_t> numbers, segments.numbers());
  if (!from && numbers.empty()) return SegmentPoint();
  // The newest is empty until the one before it is complete.
  if (!numbers.empty()) {
    TRY_ASSIGN(const io::FileInfo newest, segments.files().info(segments.path(numbers.back())));
    if (newest.size_bytes == 0) numbers.pop_back();
  }
  for (SegmentPoint at = from.value_or(SegmentPoint());; at = {at.segment + 1, 0}) {
    SegmentWalk walk(segments, at, each);
    TRY_ASSIGN(const bool complete, walk.run());
    if (complete) continue;
    if (numbers.empty() || numbers.back() <= at.segment) return walk.end();
    return damaged_segment(segments.path(at.segment),
                           fmt::format("ends at byte {}, though others follow", walk.end().offset));
  }
}

}  // namespace strata::drive
