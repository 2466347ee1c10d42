// Verifies a drive's table files incrementally, and detects lost segments.
#include "objstore/store/local/table_check.h"

#include <algorithm>

namespace strata::store::local {

Result<bool> TableCheck::step_of_file(uint64_t& bytes) {
  if (!file_) {
    TRY_ASSIGN(drive::IndexFileCheck opened, drive_.check_index_file(left_->back()));
    file_.emplace(std::move(opened));
  }
  const uint64_t before = file_->bytes_read();
  Result<bool> ended = file_->step();
  bytes += file_->bytes_read() - before;
  return ended;
}

Result<bool> TableCheck::step(uint64_t& bytes) {
  if (!left_) {
    TRY_ASSIGN(left_, drive_.index().files());
    std::erase_if(*left_,
                  [](const drive::IndexFile& file) { return !file.name.ends_with(".sst"); });
  }
  if (left_->empty()) return true;
  const Result<bool> ended = step_of_file(bytes);
  if (ended.ok() && !*ended) return false;
  file_.reset();
  if (!ended.ok()) {
    // Unless it has been merged into other files since, which read and verified all of it.
    TRY_ASSIGN(const std::vector<drive::IndexFile> now, drive_.index().files());
    if (std::ranges::count(now, left_->back().name, &drive::IndexFile::name) > 0) {
      return ended.error();
    }
  }
  left_->pop_back();
  return left_->empty();
}

Result<bool> has_lost_values(const drive::Drive& drive) {
  TRY_ASSIGN(const std::vector<drive::SegmentUsage> segments, drive.index().segments());
  return std::ranges::any_of(segments, &drive::SegmentUsage::lost_values);
}

bool is_sound(drive::Drive& drive) {
  TableCheck check(drive);
  Result<bool> ended = false;
  for (uint64_t bytes = 0; ended.ok() && !*ended;) ended = check.step(bytes);
  if (!ended.ok()) {
    drive.mark_index_damaged(ended.error());
    return false;
  }
  const Result<bool> lost = has_lost_values(drive);
  return lost.ok() && !*lost;
}

}  // namespace strata::store::local
