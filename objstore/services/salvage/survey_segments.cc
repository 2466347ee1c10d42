// Scans all segments for salvageable records, including segments that a start no longer replays.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/digest/crc32c.h"
#include "objstore/services/salvage/survey.h"
#include "objstore/store/local/drive/log_head.h"

namespace strata::salvage {

namespace {

using drive::Operation;
using drive::RecordHeader;
using drive::SegmentPoint;

// Gaps beyond this limit are merged into the last one.
constexpr size_t kGapsOfSegmentMax = 256;
constexpr uint64_t kScannedBytes = 256 * kKiB;
constexpr uint64_t kOperationBytesMax = 256 * kMiB;

// The sequence under which an operation puts a log entry; 0 for any other.
uint64_t logged_sequence(const Operation& operation) {
  if (operation.kind != Operation::Kind::kPut ||
      operation.table != static_cast<uint8_t>(drive::Table::kLog)) {
    return 0;
  }
  const Result<uint64_t> sequence = drive::decode_log_key(operation.key);
  return sequence.ok() ? *sequence : 0;
}

// A change's log entry is its last operation.
uint64_t next_sequence(std::string_view operations) {
  while (const std::optional<Operation> operation = drive::take_operation(operations)) {
    if (const uint64_t sequence = logged_sequence(*operation)) return sequence;
  }
  return 0;
}

// The walk over one segment.
class SegmentSurvey {
 public:
  SegmentSurvey(SurveyJob& job, uint32_t number, DamagedFile file)
      : job_(job),
        number_(number),
        file_(std::move(file)),
        size_(std::min(file_.size(), drive::kSegmentBytesLimit)) {}

  struct End {
    uint64_t position = 0;    // the end of the last good record
    bool complete = false;    // that record ends the segment
    bool sealed = false;      // it is empty, and only zeros follow
    bool unreadable = false;  // a read error hides what follows
  };
  // flushed: the position up to which records are known to have been durable; record headers can
  // raise it. A bad record after it is the torn tail of a crash.
  Result<End> run(uint64_t& flushed) {
    if (flushed < position(size_)) flushed = std::max(flushed, flushed_by_headers());
    End end{.position = position(0)};
    size_t gaps = 0;
    uint64_t good_to = 0;
    for (uint64_t at = 0; at < size_ && !end.complete;) {
      const uint64_t failed_reads = file_.failed_reads();
      const std::optional<RecordHeader> header = good_record(at, position(at) >= flushed);
      if (!header) {
        end.unreadable = file_.failed_reads() > failed_reads;
        if (position(good_to) >= flushed) break;
        at = next_header(at + drive::kRecordAlignment);
        continue;
      }
      if (good_to < at) TRY(add_gap(good_to, at, ++gaps > kGapsOfSegmentMax));
      good_to = at + drive::record_bytes(header->operation_bytes, header->value_bytes);
      TRY(take_record(at, *header, good_to));
      end = {position(good_to), header->last, header->operation_bytes == 0 && !header->last};
      at = good_to;
    }
    if (!end.complete && !has_only_zeros(good_to)) {
      end.sealed = false;
      const bool torn = end.position >= flushed;
      job_.survey.record_damage(
          fmt::format("index/{} {} from byte {} on", drive::segment_name(number_),
                      torn ? "has an unfinished write" : "is damaged", good_to));
      if (!torn) TRY(find_mentions(good_to, size_));
    }
    TRY(file_.status());
    return end;
  }

 private:
  [[nodiscard]] uint64_t position(uint64_t offset) const {
    return Survey::position_of({number_, static_cast<uint32_t>(offset)});
  }

  std::optional<RecordHeader> header_at(uint64_t at) {
    return drive::decode_header(as_bytes(file_.read(at, drive::kRecordHeaderBytes)),
                                {number_, static_cast<uint32_t>(at)});
  }

  // A header is valid only at its own offset, so none is found inside of a value.
  uint64_t next_header(uint64_t at) {
    while (at < size_ && !header_at(at)) at += drive::kRecordAlignment;
    return at;
  }

  uint64_t flushed_by_headers() {
    uint64_t flushed = 0;
    for (uint64_t at = 0; at < size_;) {
      const std::optional<RecordHeader> header = header_at(at);
      if (header) flushed = std::max<uint64_t>(flushed, header->flushed);
      at += header ? drive::record_bytes(header->operation_bytes, header->value_bytes)
                   : drive::kRecordAlignment;
    }
    return flushed == 0 ? 0 : position(flushed);
  }

  bool has_only_zeros(uint64_t from) {
    for (; from < size_; from += kScannedBytes) {
      if (file_.read(from, kScannedBytes).find_first_not_of('\0') != std::string_view::npos) {
        return false;
      }
    }
    return true;
  }

  bool has_sum(uint64_t at, uint64_t bytes, uint32_t expected) {
    if (at + bytes > size_) return false;
    uint32_t sum = 0;
    for (uint64_t done = 0; done < bytes; done += kScannedBytes) {
      sum = digest::crc32c(as_bytes(file_.read(at + done, std::min(kScannedBytes, bytes - done))),
                           sum);
    }
    return sum == expected;
  }

  // The values of a record that was flushed are verified one by one, when they are copied. Its
  // operations are read once, into operations_: a second read may fail.
  std::optional<RecordHeader> good_record(uint64_t at, bool may_be_torn) {
    const std::optional<RecordHeader> header = header_at(at);
    if (!header || header->operation_bytes > kOperationBytesMax ||
        at + drive::record_bytes(header->operation_bytes, header->value_bytes) >
            drive::kSegmentBytesLimit) {
      return std::nullopt;
    }
    at += drive::kRecordHeaderBytes;
    operations_ = file_.read(at, header->operation_bytes);
    const bool good = operations_.size() == header->operation_bytes &&
                      digest::crc32c(as_bytes(operations_)) == header->operation_sum &&
                      (!may_be_torn || has_sum(at + header->operation_bytes, header->value_bytes,
                                               header->value_sum));
    return good ? header : std::nullopt;
  }

  Status take_record(uint64_t at, const RecordHeader& header, uint64_t end) {
    std::string_view operations = operations_;
    uint64_t value_at = at + drive::kRecordHeaderBytes + header.operation_bytes;
    uint64_t sequence = next_sequence(operations);
    while (const std::optional<Operation> one = drive::take_operation(operations)) {
      if (one->kind == Operation::Kind::kValue) {
        TRY(job_.traces.add(one->key,
                            Copy{Copy::In::kSegment, number_, value_at, one->value_bytes}));
        value_at += one->value_bytes;
      } else if (one->kind != Operation::Kind::kRemoveRange && is_traced(one->table)) {
        const InHistory trace{.position = position(at),
                              .sequence = sequence,
                              .removed = one->kind == Operation::Kind::kRemove};
        TRY(job_.traces.add(static_cast<drive::Table>(one->table), one->key, trace, one->value));
      }
      if (logged_sequence(*one) == 0) continue;
      Survey& survey = job_.survey;
      if (survey.first_sequence == 0) survey.first_sequence = sequence;
      if (sequence > survey.tables_sequence) {
        survey.first_new_change = std::min(survey.first_new_change, position(at));
      } else if (survey.first_new_change == Survey::kEnd) {
        survey.last_known_change = position(end);
      }
      sequence = next_sequence(operations);
    }
    return {};
  }

  Status add_gap(uint64_t from, uint64_t to, bool joined) {
    Survey& survey = job_.survey;
    const std::string what = fmt::format("index/{} is damaged in the bytes {} to {}",
                                         drive::segment_name(number_), from, to);
    survey.record_damage(what);
    if (!joined) survey.gaps.push_back({position(from), position(to), what});
    survey.gaps.back().to = position(to);
    return find_mentions(from, to);
  }

  // Log entries have checksums of their own, so those among damaged bytes still name the rows.
  Status find_mentions(uint64_t from, uint64_t to) {
    std::string mark;
    drive::append_operation(
        mark, {.table = static_cast<uint8_t>(drive::Table::kLog), .key = drive::encode_log_key(0)});
    mark.resize(2);  // the kind and table, and the length of the key
    for (uint64_t at = from; at < to; ++at) {
      if (file_.read(at, mark.size()) != mark) continue;
      std::string_view rest = file_.read(at, kScannedBytes);
      const std::optional<Operation> one = drive::take_operation(rest);
      if (!one) continue;
      const auto entry = drive::decode_log(job_.seed, logged_sequence(*one), one->value);
      if (!entry.ok()) continue;
      for (const std::string& row : entry->rows) {
        TRY(job_.traces.add(row, Mention{.sequence = entry->sequence, .in_gap = true}));
      }
    }
    return {};
  }

  SurveyJob& job_;
  const uint32_t number_;
  DamagedFile file_;
  const uint64_t size_;
  std::string operations_;  // of the last good record
};

Result<std::optional<drive::LogHead>> head_if_readable(SurveyJob& job) {
  auto head = drive::read_log_head(job.files, job.folder);
  if (head.ok() || !is_damage(head.error())) return head;
  job.survey.record_damage("index/head is damaged");
  return std::optional<drive::LogHead>();
}

std::string end_of_segments(uint64_t position) {
  return fmt::format("index/{} from byte {} on",
                     drive::segment_name(static_cast<uint32_t>(position >> 32)),
                     static_cast<uint32_t>(position));
}

}  // namespace

Status survey_segments(SurveyJob& job) {
  Survey& survey = job.survey;
  TRY_ASSIGN(const std::optional<drive::LogHead> head, head_if_readable(job));
  uint64_t flushed = std::max(survey.tables_through, head ? Survey::position_of(head->flushed) : 0);
  std::vector<uint32_t> numbers;
  for (const std::string& name : job.names) {
    const std::optional<uint32_t> number = drive::segment_number(name);
    if (!number) continue;
    numbers.push_back(*number);
    // A segment is created before its predecessor ends, but written only afterwards.
    const auto info = job.files.info(io::join_path(job.folder, name));
    if (!info.ok() || info->size_bytes > 0) {
      flushed = std::max(flushed, Survey::position_of({*number, 0}));
    }
  }
  if (numbers.empty() && job.format == 1) return {};
  std::ranges::sort(numbers);
  SegmentSurvey::End end{.position = Survey::position_of({}), .complete = true};
  for (const uint32_t number : numbers) {
    const uint64_t begin = Survey::position_of({number, 0});
    if (!end.complete && begin > flushed) break;
    if (end.position < begin) {
      survey.gaps.push_back(
          {end.position, begin,
           fmt::format("the records are missing in {}, up to {}", end_of_segments(end.position),
                       drive::segment_name(number))});
    }
    TRY_ASSIGN(DamagedFile file, job.open(drive::segment_name(number)));
    TRY_ASSIGN(end, SegmentSurvey(job, number, std::move(file)).run(flushed));
    if (end.complete) end.position = Survey::position_of({number + 1, 0});
  }
  if (end.complete || end.position < flushed) {
    const bool ends_there = head && head->closed && Survey::position_of(head->flushed) == flushed &&
                            end.position < flushed;
    // Segments before the replay point may have been removed by the cleaner.
    const uint64_t needed = std::max(end.position, survey.tables_from >> 32 << 32);
    const std::string what = "the records are missing in " + end_of_segments(needed);
    survey.record_damage(what);
    survey.gaps.push_back({end.position, ends_there ? flushed : Survey::kEnd, what});
  } else if (end.unreadable && !(head && head->closed)) {
    const std::string what = "records may be missing in " + end_of_segments(end.position) +
                             ", where it gives read errors";
    survey.record_damage(what);
    survey.gaps.push_back({end.position, Survey::kEnd, what});
  } else if (!head && !end.sealed) {
    survey.gaps.push_back(
        {end.position, Survey::kEnd,
         fmt::format("the records are missing in {}, unless its server was killed",
                     end_of_segments(end.position))});
  }
  return {};
}

}  // namespace strata::salvage
