// Ranks segments and value files by cost and benefit, and empties the best.
#include "objstore/store/local/drive/segment_cleaner.h"

#include <algorithm>

namespace strata::drive {

namespace {

// A step begins no further file once it has copied this much.
constexpr uint64_t kMovedBytesMax = 64 * kMiB;
// A file that is still there after so many attempts is damaged. A segment is tried again when one
// of its values has been repaired or removed.
constexpr int kEmptyAttemptsMax = 3;

// The newest segment is closed for cleaning only if it has this much garbage.
constexpr uint64_t kNewestGarbageBytesMin = 64 * kKiB;

// The overhead per live value that does not count as garbage: about the rest of its commit, or else
// every small object would be rewritten. When space is short, only the overhead of a moved value.
uint64_t overhead_allowed(Urgency urgency) {
  return urgency == Urgency::kShortOfSpace ? 64 : kKiB;
}

uint64_t beyond(uint64_t bytes, uint64_t allowed) {
  return bytes - std::min(bytes, allowed);
}

}  // namespace

Result<bool> SegmentCleaner::is_survey_due(Tolerance tolerated) const {
  if (!surveyed_at_) return true;
  const Index::Activity now = deps_.index.activity();
  uint64_t values = 0;
  uint64_t value_bytes = 0;
  for (const SegmentUsage& segment : segments_) {
    values += segment.values;
    value_bytes += segment.value_bytes;
  }
  const uint64_t allowed = overhead_allowed(tolerated.urgency);
  const uint64_t removed = now.values_removed - surveyed_at_->values_removed;
  const uint64_t mean_bytes = value_bytes / std::max<uint64_t>(values, 1);
  const uint64_t died =
      std::max(dropped_bytes_.load(), removed * mean_bytes) +
      beyond(now.overhead_bytes - surveyed_at_->overhead_bytes + removed * allowed,
             (now.values_put - surveyed_at_->values_put) * allowed);
  if (died == 0) return false;
  uint64_t known = 0;
  for (const Candidate& file : candidates(tolerated)) known += file.garbage_bytes;
  if (died + known < tolerated.bytes_min) return false;
  TRY_ASSIGN(const TableUsage locations, deps_.index.usage(Table::kLocations));
  return died * tolerated.divisor >= locations.bytes;
}

Status SegmentCleaner::survey() {
  const Index::Activity at = deps_.index.activity();
  const uint64_t dropped_before = dropped_bytes_;
  TRY_ASSIGN(std::vector<SegmentUsage> now, deps_.index.segments());
  for (const SegmentUsage& segment : now) {
    const auto before =
        std::ranges::lower_bound(segments_, segment.number, {}, &SegmentUsage::number);
    if (before != segments_.end() && before->values != segment.values) {
      attempts_.erase(segment_name(segment.number));
    }
    if (segment.lost_values && reported_.insert(segment.number).second) {
      deps_.damaged(Error(Code::kCorrupt, "the segment " + segment_name(segment.number) +
                                              " is missing or cut short, with live blobs"));
    }
  }
  segments_ = std::move(now);
  surveyed_at_ = at;
  dropped_bytes_ -= dropped_before;
  return {};
}

// Sorted by space freed per cost, the best first.
std::vector<SegmentCleaner::Candidate> SegmentCleaner::candidates(Tolerance tolerated) const {
  std::vector<Candidate> files;
  const auto consider = [&](uint64_t live, uint64_t garbage, uint64_t bytes, const auto& name,
                            const SegmentUsage* segment) {
    if (garbage == 0 || garbage * tolerated.divisor < bytes) return;
    const auto tried = attempts_.find(name);
    if (tried != attempts_.end() && tried->second >= kEmptyAttemptsMax) return;
    files.push_back({.name = name, .live_bytes = live, .garbage_bytes = garbage});
    if (segment != nullptr) files.back().segment = *segment;
  };
  for (const SegmentUsage& segment : segments_) {
    if (!segment.complete && tolerated.urgency == Urgency::kBusy) continue;
    const uint64_t allowed = segment.values * overhead_allowed(tolerated.urgency);
    const uint64_t garbage = beyond(segment.bytes, segment.value_bytes + allowed);
    if (!segment.complete && garbage < kNewestGarbageBytesMin) continue;
    consider(segment.value_bytes, garbage, segment.bytes, segment_name(segment.number), &segment);
  }
  for (const ValueFile& file : deps_.index.value_files()) {
    consider(file.live_bytes, file.garbage_bytes, file.live_bytes + file.garbage_bytes, file.name,
             nullptr);
  }
  std::ranges::stable_sort(files, {}, [](const Candidate& file) {
    return static_cast<double>(file.live_bytes) / static_cast<double>(file.garbage_bytes);
  });
  return files;
}

Status SegmentCleaner::empty(const Candidate& file) {
  TRY(deps_.usable());
  const Index& index = deps_.index;
  Status done = file.segment
                    ? index.remove_segment(*file.segment, deps_.as_writer, deps_.check_value)
                    : index.empty_value_file(file.name, deps_.as_writer, deps_.check_value);
  if (done.ok() && file.segment) {
    std::erase_if(segments_,
                  [&](const SegmentUsage& one) { return one.number == file.segment->number; });
    attempts_.erase(file.name);
    return {};
  }
  if (!done.ok() && done.error().code != Code::kCorrupt && done.error().code != Code::kIo) {
    return done;
  }
  // An unreadable file must not block the cleaning of the others.
  ++attempts_[file.name];
  if (!done.ok()) deps_.damaged(done.error());
  return deps_.usable();
}

Result<uint64_t> SegmentCleaner::step(Tolerance tolerated) {
  TRY_ASSIGN(const bool due, is_survey_due(tolerated));
  if (due) TRY(survey());
  std::vector<Candidate> files = candidates(tolerated);
  uint64_t garbage = 0;
  for (const Candidate& file : files) garbage += file.garbage_bytes;
  if (garbage < tolerated.bytes_min) return uint64_t{0};

  uint64_t freed = 0;
  uint64_t moved = 0;
  const Candidate* newest = nullptr;
  for (const Candidate& file : files) {
    if (moved >= kMovedBytesMax) break;
    if (file.live_bytes > deps_.usable_bytes()) continue;
    if (file.segment && !file.segment->complete) {
      newest = &file;
      continue;
    }
    TRY(empty(file));
    moved += file.live_bytes;
    freed += file.garbage_bytes;
  }
  if (newest != nullptr && moved < kMovedBytesMax) {
    TRY_ASSIGN(const bool emptied, empty_newest(newest->segment->number, tolerated));
    if (emptied) freed += newest->garbage_bytes;
  }
  if (freed == 0) return Error(Code::kNoSpace, "there is no room to empty a segment");
  return freed;
}

// It may have got more values since it was surveyed.
Result<bool> SegmentCleaner::empty_newest(uint32_t number, Tolerance tolerated) {
  TRY(deps_.usable());
  TRY(survey());
  const auto candidate = [&]() -> std::optional<Candidate> {
    for (Candidate& file : candidates(tolerated)) {
      if (file.segment && file.segment->number == number) return std::move(file);
    }
    return std::nullopt;
  };
  std::optional<Candidate> file = candidate();
  if (file && !file->segment->complete) {
    TRY(deps_.index.end_segment(deps_.as_writer));
    TRY(survey());
    file = candidate();
  }
  if (!file) return true;
  if (!file->segment->complete || file->live_bytes > deps_.usable_bytes()) return false;
  TRY(empty(*file));
  return true;
}

}  // namespace strata::drive
