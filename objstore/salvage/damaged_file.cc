#include "objstore/salvage/damaged_file.h"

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

std::string_view DamagedFile::read(uint64_t offset, uint64_t bytes) {
  if (offset >= size_) return {};
  bytes = std::min(bytes, size_ - offset);
  if (offset < window_at_ || offset + bytes > window_at_ + window_.size()) {
    window_at_ = round_down(offset, kPageBytes);
    const uint64_t end = std::min(size_, round_up(offset + bytes + kReadAheadBytes, kPageBytes));
    window_.assign(end - window_at_, '\0');
    const MutableBytes all = std::as_writable_bytes(std::span(window_));
    const bool whole = file_->read_at(window_at_, all).ok();
    for (uint64_t at = 0; !whole && at < all.size(); at += kPageBytes) {
      const MutableBytes page = all.subspan(at, std::min(kPageBytes, all.size() - at));
      if (!file_->read_at(window_at_ + at, page).ok()) std::ranges::fill(page, std::byte{0});
    }
  }
  return std::string_view(window_).substr(offset - window_at_, bytes);
}

}  // namespace strata::salvage
