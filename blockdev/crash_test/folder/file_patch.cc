// Walks two extent maps side by side, and copies or clears where they differ.
#include "blockdev/crash_test/folder/file_patch.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>

#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/bytes.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kPatchChunkBytes = 256 * kKiB;
// Unknown bytes are mapped to here, beyond the end of any recording.
constexpr uint64_t kUnknownPosition = uint64_t{1} << 63;

// The bytes from some offset up to `end` come from one place.
struct ByteSource {
  uint64_t end = UINT64_MAX;
  std::optional<uint64_t> position = {};  // nullopt: they are zeroes
};

ByteSource source_at(const ExtentMap& extents, uint64_t offset) {
  const auto found = extents.first_from(offset);
  if (found == extents.pieces().end()) return {};
  const auto& [start, piece] = *found;
  if (start > offset) return {.end = start};
  return {.end = start + piece.length, .position = piece.position + offset - start};
}

class FilePatch {
 public:
  FilePatch(int file, int recording) : file_(file), recording_(recording) {}

  [[nodiscard]] Status resize(uint64_t from, uint64_t to) const {
    if (from == to || ftruncate(file_, static_cast<off_t>(to)) == 0) return {};
    return errno_error(errno, "setting a file's size");
  }

  // may_match: the bytes are read first, so that equal ones cause no writeback.
  Status fill(uint64_t offset, const ByteSource& source, bool may_match) {
    if (!source.position &&
        fallocate(file_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(offset),
                  static_cast<off_t>(source.end - offset)) == 0) {
      return {};
    }
    for (uint64_t at = offset; at < source.end; at += chunk_.size()) {
      chunk_.resize(std::min(kPatchChunkBytes, source.end - at));
      if (source.position) {
        TRY(read_exactly(recording_, *source.position + at - offset, chunk_));
      } else {
        std::memset(chunk_.data(), 0, chunk_.size());
      }
      if (!may_match || !holds_chunk(at)) TRY(write_chunk(at));
    }
    return {};
  }

 private:
  bool holds_chunk(uint64_t offset) {
    found_.resize(chunk_.size());
    return read_exactly(file_, offset, found_).ok() && as_text(found_) == as_text(chunk_);
  }

  [[nodiscard]] Status write_chunk(uint64_t offset) const {
    for (size_t done = 0; done < chunk_.size();) {
      const ssize_t written = pwrite(file_, chunk_.data() + done, chunk_.size() - done,
                                     static_cast<off_t>(offset + done));
      if (written <= 0) return errno_error(written < 0 ? errno : EIO, "writing a file");
      done += static_cast<size_t>(written);
    }
    return {};
  }

  const int file_;
  const int recording_;
  ByteVector chunk_;
  ByteVector found_;
};

}  // namespace

void forget_bytes(FileContent& content, uint64_t start, uint64_t end) {
  end = std::min(end, content.size);
  if (start < end) content.extents.map(start, {end - start, kUnknownPosition + start});
}

Status patch_file(int file, const FileContent& present, const FileContent& wanted, int recording) {
  struct stat info{};
  if (fstat(file, &info) != 0) return errno_error(errno, "reading a file's size");
  const auto size = static_cast<uint64_t>(info.st_size);
  const uint64_t kept = std::min({size, present.size, wanted.size});
  FilePatch patch(file, recording);
  TRY(patch.resize(size, kept));
  TRY(patch.resize(kept, wanted.size));
  for (uint64_t offset = 0; offset < wanted.size;) {
    const ByteSource old = offset < kept ? source_at(present.extents, offset) : ByteSource();
    ByteSource source = source_at(wanted.extents, offset);
    source.end = std::min({source.end, old.end, offset < kept ? kept : wanted.size});
    if (source.position != old.position) {
      TRY(patch.fill(offset, source, old.position >= kUnknownPosition));
    }
    offset = source.end;
  }
  return {};
}

}  // namespace strata::crash_test
