// Buffered reads that substitute zeros for unreadable pages.
#include "objstore/services/salvage/damaged_file.h"

#include <algorithm>

namespace strata::salvage {

namespace {
constexpr uint64_t kPageBytes = 4096;
constexpr uint64_t kReadAheadBytes = 64 * kKiB;
}  // namespace

bool is_damage(const Error& error) {
  return error.code == Code::kNotFound || error.code == Code::kIo || error.code == Code::kCorrupt ||
         error.code == Code::kInvalidArgument;
}

Result<DamagedFile> DamagedFile::open(io::FileSystem& files, const std::string& path) {
  DamagedFile opened;
  auto file = files.open(path, {});
  const Result<uint64_t> size = file.ok() ? (*file)->size() : Result<uint64_t>(file.error());
  if (!size.ok()) {
    if (!is_damage(size.error())) return size.error();
    return opened;
  }
  opened.file_ = std::move(file).value();
  opened.size_ = *size;
  return opened;
}

bool DamagedFile::read_into(uint64_t offset, MutableBytes out) {
  if (!status_.ok()) return false;
  const Result<size_t> read = file_->read_at(offset, out);
  if (!read.ok() && !is_damage(read.error())) status_ = read.error();
  return read.ok();
}

std::string_view DamagedFile::read(uint64_t offset, uint64_t bytes) {
  if (offset >= size_) return {};
  bytes = std::min(bytes, size_ - offset);
  if (offset < window_at_ || offset + bytes > window_at_ + window_.size()) {
    window_at_ = round_down(offset, kPageBytes);
    const uint64_t end = std::min(size_, round_up(offset + bytes + kReadAheadBytes, kPageBytes));
    window_.assign(end - window_at_, '\0');
    const MutableBytes all = std::as_writable_bytes(std::span(window_));
    failed_pages_.clear();
    const bool whole = read_into(window_at_, all);
    for (uint64_t at = 0; !whole && at < all.size(); at += kPageBytes) {
      const MutableBytes page = all.subspan(at, std::min(kPageBytes, all.size() - at));
      if (read_into(window_at_ + at, page)) continue;
      std::ranges::fill(page, std::byte{0});
      failed_pages_.push_back(window_at_ + at);
    }
  }
  const auto failed = std::ranges::lower_bound(failed_pages_, round_down(offset, kPageBytes));
  if (failed != failed_pages_.end() && *failed < offset + bytes) ++failed_reads_;
  return std::string_view(window_).substr(offset - window_at_, bytes);
}

}  // namespace strata::salvage
