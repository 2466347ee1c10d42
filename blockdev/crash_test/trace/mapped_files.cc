// When mapped files are compared, and which parts of a large one.
#include "blockdev/crash_test/trace/mapped_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>

namespace strata::crash_test {
namespace {

constexpr uint64_t kBudgetPerCallBytes = kMiB;
constexpr uint64_t kComparisonCostBytes =
    32 * kKiB;  // its system calls take as long as reading this
constexpr uint64_t kLargeMappingBytes = 64 * kMiB;
constexpr uint64_t kCacheQueryBytesMax = 256 * kGiB;

// The parts of the range, which starts at a page, that are in the page cache. All, if in doubt.
std::vector<FileRange> cached_parts(const HeldFile& file, FileRange range) {
  if (range.length > kCacheQueryBytesMax) return {range};
  const auto page_bytes = static_cast<uint64_t>(getpagesize());
  std::vector<unsigned char> cached(round_up(range.length, page_bytes) / page_bytes);
  void* const mapping = mmap(nullptr, range.length, PROT_READ, MAP_SHARED, file.descriptor.get(),
                             static_cast<off_t>(range.offset));
  if (mapping == MAP_FAILED) return {range};
  const bool known = mincore(mapping, range.length, cached.data()) == 0;
  munmap(mapping, range.length);
  if (!known) return {range};
  std::vector<FileRange> parts;
  for (size_t page = 0; page < cached.size(); ++page) {
    if ((cached[page] & 1) == 0) continue;
    const uint64_t offset = range.offset + page * page_bytes;
    if (parts.empty() || parts.back().end() != offset) parts.push_back({offset, 0});
    parts.back().length += page_bytes;
  }
  return parts;
}

// Pages that a process has mapped stay, and so would dirty ones.
void drop_from_page_cache(const HeldFile& file, bool may_sync) {
  // sync_file_range makes nothing durable, but it has no effect on overlayfs.
  constexpr unsigned kWriteBack =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  (void)(may_sync ? fdatasync(file.descriptor.get())
                  : sync_file_range(file.descriptor.get(), 0, 0, kWriteBack));
  (void)posix_fadvise(file.descriptor.get(), 0, 0, POSIX_FADV_DONTNEED);
}

}  // namespace

void MappedFiles::add(InodeId inode, const HeldFile& file) {
  if (files_.contains(inode)) return;
  const HeldFile& readable = files_[inode].file = content_.open_readable(file);
  by_number_[readable.info.st_ino] = inode;
  // Reading ahead would make more and more of the file look as if it were in use.
  (void)posix_fadvise(readable.descriptor.get(), 0, 0, POSIX_FADV_RANDOM);
}

void MappedFiles::make_writable(InodeId inode) {
  Mapped& mapped = files_.at(inode);
  if (std::exchange(mapped.writable, true)) return;
  ++writable_;
  // A page must be in the cache to be written. So once the cache is emptied, it shows where to
  // look.
  mapped.only_cached =
      static_cast<uint64_t>(mapped.file.current_info().st_blocks) * 512 > kLargeMappingBytes;
  if (mapped.only_cached) drop_from_page_cache(mapped.file, may_sync_);
}

void MappedFiles::remove(InodeId inode) {
  const auto removed = files_.extract(inode);
  if (removed.empty()) return;
  by_number_.erase(removed.mapped().file.info.st_ino);
  if (removed.mapped().writable) --writable_;
}

InodeId MappedFiles::find(ino_t number) const {
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? kNoInode : found->second;
}

void MappedFiles::compare(InodeId inode, FileRange range) {
  const auto found = files_.find(inode);
  if (found == files_.end() || !found->second.writable) return;
  Mapped& mapped = found->second;
  const uint64_t size = content_.size_of(inode);
  if (range.offset >= size) return;
  range.length = std::min(range.length, size - range.offset);
  const std::string name = folder_.shown(mapped.file.path());
  writer_.set_call(fmt::format("{}({})", kMappedWriteCall, name));
  const uint64_t events = writer_.events();
  // Asking the cache about a page costs about a hundredth of reading it.
  uint64_t cost = kComparisonCostBytes + (mapped.only_cached ? range.length / 100 : 0);
  for (const FileRange& part :
       mapped.only_cached ? cached_parts(mapped.file, range) : std::vector{range}) {
    cost += content_.compare_pages(inode, mapped.file, part);
  }
  if (range.length == size) mapped.cost_bytes = cost;
  if (writer_.events() == events) return;
  unseen_.add(Unseen::kMappingOrder, name);
  if (mapped.postponed) unseen_.add(Unseen::kMappingAtMarks, name);
}

void MappedFiles::compare_all() {
  for (const auto& [inode, mapped] : files_) compare(inode);
}

void MappedFiles::compare_if_cheap() {
  if (writable_ == 0) return;
  budget_bytes_ += kBudgetPerCallBytes;
  for (auto& [inode, mapped] : files_) {
    if (mapped.cost_bytes > budget_bytes_) {
      mapped.postponed = true;
      continue;
    }
    budget_bytes_ -= mapped.cost_bytes;
    compare(inode);
  }
}

void MappedFiles::compare_thoroughly() {
  for (auto& [inode, mapped] : files_) {
    compare(inode);
    if (!std::exchange(mapped.only_cached, false)) continue;
    const uint64_t events = writer_.events();
    (void)posix_fadvise(mapped.file.descriptor.get(), 0, 0, POSIX_FADV_SEQUENTIAL);
    compare(inode);
    if (writer_.events() == events) continue;
    unseen_.add(Unseen::kMappingLate, folder_.shown(mapped.file.path()));
  }
  // The tracer's higher limit of descriptors has ended.
  while (!files_.empty()) remove(files_.begin()->first);
}

}  // namespace strata::crash_test
