// Caches open segment files, and reads segments with direct I/O.
#include "objstore/store/local/drive/segment_files.h"

#include <fcntl.h>

#include <algorithm>

namespace strata::drive {

namespace {
// The kernel cuts a longer request down to the size that is set for the device.
constexpr uint64_t kPrefetchPieceBytes = 128 * kKiB;
// The minimum read size: for sequential access, and after a seek.
constexpr uint64_t kWindowBytes = 256 * kKiB;
constexpr uint64_t kFirstWindowBytes = 16 * kKiB;

void advise(const io::File& file, uint64_t offset, uint64_t bytes, int advice) {
  if (file.descriptor() < 0) return;
  (void)::posix_fadvise(file.descriptor(), static_cast<off_t>(offset), static_cast<off_t>(bytes),
                        advice);
}
}  // namespace

std::string SegmentFiles::path(uint32_t number) const {
  return io::join_path(folder_, segment_name(number));
}

Result<std::vector<uint32_t>> SegmentFiles::numbers() const {
  TRY_ASSIGN(const std::vector<std::string> names, files_.list(folder_));
  std::vector<uint32_t> found;
  for (const std::string& name : names) {
    if (const auto number = segment_number(name)) found.push_back(*number);
  }
  std::ranges::sort(found);
  return found;
}

std::shared_ptr<io::File> SegmentFiles::opened(uint32_t number) {
  const MutexLock lock(mutex_);
  const auto found = by_number_.find(number);
  if (found == by_number_.end()) return nullptr;
  open_.splice(open_.begin(), open_, found->second);
  return found->second->second;
}

Result<std::shared_ptr<io::File>> SegmentFiles::open(uint32_t number) {
  if (std::shared_ptr<io::File> file = opened(number)) return file;
  UniqueLock lock(mutex_);
  const uint64_t removals = removals_;
  const bool growing = number >= newest_;
  lock.unlock();
  TRY_ASSIGN(std::shared_ptr<io::File> file, files_.open(path(number), {}));
  // Read-ahead would cache blocks that direct I/O has yet to write.
  if (growing) advise(*file, 0, 0, POSIX_FADV_RANDOM);
  std::shared_ptr<io::File> closed;  // after the lock is released
  lock.lock();
  // A removed file that stays open keeps its space.
  if (removals == removals_ && !by_number_.contains(number)) {
    open_.emplace_front(number, file);
    by_number_.emplace(number, open_.begin());
    if (open_.size() > open_max_) {
      closed = std::move(open_.back().second);
      by_number_.erase(open_.back().first);
      open_.pop_back();
    }
  }
  lock.unlock();
  return file;
}

void SegmentFiles::prefetch(uint32_t number, uint64_t from, uint64_t to) {
  const auto file = open(number);
  for (; file.ok() && from < to; from += kPrefetchPieceBytes) {
    advise(**file, from, std::min(kPrefetchPieceBytes, to - from), POSIX_FADV_WILLNEED);
  }
}

void SegmentFiles::set_newest(uint32_t number) {
  if (const auto complete = opened(number - 1)) advise(*complete, 0, 0, POSIX_FADV_NORMAL);
  const MutexLock lock(mutex_);
  newest_ = number;
}

Status SegmentFiles::remove(uint32_t number) {
  Status removed = files_.remove_file(path(number));
  close(number);
  if (!removed.ok() && removed.error().code == Code::kNotFound) return {};
  return removed;
}

void SegmentFiles::close(uint32_t number) {
  Open closed;  // after the lock is released: that frees the file's blocks
  const MutexLock lock(mutex_);
  ++removals_;
  const auto found = by_number_.find(number);
  if (found == by_number_.end()) return;
  closed.splice(closed.begin(), open_, found->second);
  by_number_.erase(found);
}

void SegmentFiles::close_all() {
  Open closed;
  const MutexLock lock(mutex_);
  by_number_.clear();
  closed.swap(open_);
}

Result<Bytes> MediumReader::read(SegmentPoint at, uint64_t bytes) {
  if (!file_ || at.segment != segment_) {
    forget();
    file_.reset();
    TRY_ASSIGN(file_, segments_.files().open(segments_.path(at.segment), {.direct = true}));
    segment_ = at.segment;
  }
  if (at.offset < window_at_ || at.offset + bytes > window_at_ + window_.size()) {
    const bool goes_on = !window_.empty() && at.offset + kWindowBytes > window_at_ &&
                         at.offset < window_at_ + window_.size() + kWindowBytes;
    forget();
    window_at_ = round_down(uint64_t{at.offset}, kSegmentBlockBytes);
    const uint64_t wanted = std::max(goes_on ? kWindowBytes : kFirstWindowBytes,
                                     round_up(at.offset + bytes, kSegmentBlockBytes) - window_at_);
    if (wanted > memory_bytes_) {
      memory_ = allocate_aligned(wanted);
      memory_bytes_ = wanted;
    }
    TRY_ASSIGN(const size_t got, file_->read_at(window_at_, MutableBytes(memory_.get(), wanted)));
    window_ = Bytes(memory_.get(), got);
  }
  const Bytes rest = window_.subspan(std::min<uint64_t>(at.offset - window_at_, window_.size()));
  return rest.first(std::min<uint64_t>(bytes, rest.size()));
}

}  // namespace strata::drive
