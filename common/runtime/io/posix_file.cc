// PosixFile: reads, writes and flushes, with fallbacks for filesystems that lack a feature.
#include "common/runtime/io/posix_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <atomic>

#include "common/runtime/io/cached_pages.h"
#include "common/runtime/io/filesystem_traits.h"

namespace strata::io::posix {
namespace {

// The smallest unit of direct I/O: a shorter piece can only be the end of the file.
constexpr size_t kDirectUnit = 512;
constexpr uint64_t kFileOffsetMax = INT64_MAX;

Status check_file_range(uint64_t offset, uint64_t length, const std::string& path) {
  if (offset <= kFileOffsetMax && length <= kFileOffsetMax - offset) return {};
  return Error(Code::kOutOfRange, fmt::format("{}: the range {}+{} is past what a file can hold",
                                              path, offset, length));
}

class PosixFile final : public File {
 public:
  PosixFile(UniqueFd fd, std::string path, Caching caching)
      : fd_(std::move(fd)),
        path_(std::move(path)),
        temporary_(caching == Caching::kNeverFlushed),
        direct_(caching == Caching::kDirect) {}

  Result<size_t> read_at(uint64_t offset, MutableBytes out) override {
    TRY(check_file_range(offset, out.size(), path_));
    size_t done = 0;
    while (done < out.size()) {
      const ssize_t got = retry_on_eintr([&] {
        return ::pread(fd_.get(), out.data() + done, out.size() - done,
                       static_cast<off_t>(offset + done));
      });
      if (got < 0 && errno == EINVAL && direct_ && disable_direct_io()) continue;
      if (got < 0) return path_error(errno, "read", path_);
      done += static_cast<size_t>(got);
      // Direct I/O would reject another read from the middle of a sector.
      if (got == 0 || (direct_ && done % kDirectUnit != 0)) break;
    }
    return done;
  }

  Result<std::optional<size_t>> read_cached(uint64_t offset, MutableBytes out) override {
    TRY(check_file_range(offset, out.size(), path_));
    if (direct_) return std::optional<size_t>();
    size_t done = 0;
    while (done < out.size()) {
      const iovec part{out.data() + done, out.size() - done};
      const ssize_t got = retry_on_eintr([&] {
        return ::preadv2(fd_.get(), &part, 1, static_cast<off_t>(offset + done), RWF_NOWAIT);
      });
      if (got < 0 && errno == EOPNOTSUPP) return read_if_resident(offset, out);
      if (got < 0) return std::optional<size_t>();
      if (got == 0) break;
      done += static_cast<size_t>(got);
    }
    return std::optional<size_t>(done);
  }

  Status write_at(uint64_t offset, Bytes data) override { return write_all(offset, data, 0); }
  Status write_stable_at(uint64_t offset, Bytes data) override {
    if (temporary_) return write_at(offset, data);
    if (flag_ == Flag::kUnknown) {
      flag_ = flushes_flagged_writes(fd_.get()) ? Flag::kFlushes : Flag::kDoesNot;
    }
    if (flag_ == Flag::kFlushes) {
      int error = 0;
      Status written = write_all(offset, data, RWF_DSYNC, &error);
      if (written.ok() || !is_unsupported(error)) return written;
      flag_ = Flag::kDoesNot;
    }
    TRY(write_all(offset, data, 0));
    return sync_data();
  }

  Status sync_data() override {
    if (temporary_) return {};
    return done_or_error(retry_on_eintr([&] { return ::fdatasync(fd_.get()); }), "flush", path_);
  }
  Status sync() override {
    if (temporary_) return {};
    return done_or_error(retry_on_eintr([&] { return ::fsync(fd_.get()); }), "flush", path_);
  }
  Status truncate(uint64_t size_bytes) override {
    TRY(check_file_range(size_bytes, 0, path_));
    const auto call = [&] { return ::ftruncate(fd_.get(), static_cast<off_t>(size_bytes)); };
    return done_or_error(retry_on_eintr(call), "resize", path_);
  }
  Status allocate(uint64_t offset, uint64_t length) override {
    TRY(check_file_range(offset, length, path_));
    if (length == 0) return {};
    const auto call = [&] {
      return ::fallocate(fd_.get(), 0, static_cast<off_t>(offset), static_cast<off_t>(length));
    };
    if (retry_on_eintr(call) == 0) return {};
    if (!is_unsupported(errno)) return path_error(errno, "reserve space for", path_);
    // Without fallocate, only extend the file. A later write reports a full disk.
    TRY_ASSIGN(const uint64_t there, size());
    return there >= offset + length ? Status() : truncate(offset + length);
  }
  Result<uint64_t> size() override {
    struct stat status{};
    if (::fstat(fd_.get(), &status) != 0) return path_error(errno, "examine", path_);
    return static_cast<uint64_t>(status.st_size);
  }
  [[nodiscard]] int descriptor() const noexcept override { return fd_.get(); }
  [[nodiscard]] bool is_temporary() const noexcept override { return temporary_; }

 private:
  enum class Flag : uint8_t { kUnknown, kFlushes, kDoesNot };

  // The fallback for filesystems without RWF_NOWAIT, such as a container's overlay and tmpfs.
  Result<std::optional<size_t>> read_if_resident(uint64_t offset, MutableBytes out) {
    if (out.size() > CachedPages::kBytesMax) return std::optional<size_t>();
    CachedPages pages(*this, offset + out.size());
    TRY_ASSIGN(const bool resident, pages.inspect(offset, out.size(), [](Bytes) { return true; }));
    if (!resident) return std::optional<size_t>();
    TRY_ASSIGN(const size_t got, read_at(offset, out));
    return std::optional<size_t>(got);
  }

  // For a filesystem that accepted O_DIRECT and then refused a direct transfer.
  bool disable_direct_io() {
    const int flags = ::fcntl(fd_.get(), F_GETFL);
    if (flags < 0 || ::fcntl(fd_.get(), F_SETFL, flags & ~O_DIRECT) != 0) return false;
    direct_ = false;
    return true;
  }

  Status write_all(uint64_t offset, Bytes data, int flags, int* error_number = nullptr) {
    TRY(check_file_range(offset, data.size(), path_));
    while (!data.empty()) {
      const iovec part{const_cast<std::byte*>(data.data()), data.size()};
      const ssize_t put = retry_on_eintr(
          [&] { return ::pwritev2(fd_.get(), &part, 1, static_cast<off_t>(offset), flags); });
      if (put < 0 && errno == EINVAL && direct_ && disable_direct_io()) continue;
      if (put < 0 && error_number != nullptr) *error_number = errno;
      if (put < 0) return path_error(errno, "write", path_);
      if (put == 0) return path_error(EIO, "write", path_);
      offset += static_cast<uint64_t>(put);
      data = data.subspan(static_cast<size_t>(put));
    }
    return {};
  }

  UniqueFd fd_;
  std::string path_;
  const bool temporary_;
  std::atomic<bool> direct_;
  std::atomic<Flag> flag_{Flag::kUnknown};  // RWF_DSYNC
};

// Whether a direct read works. It reads past the end of the file, which causes no disk I/O.
bool reads_directly(int fd, uint64_t size_bytes) {
  constexpr size_t kBlock = 4096;
  alignas(kBlock) std::array<std::byte, kBlock> nothing;
  const auto past_end = static_cast<off_t>(round_up(size_bytes, kBlock));
  return retry_on_eintr([&] { return ::pread(fd, nothing.data(), kBlock, past_end); }) >= 0 ||
         errno != EINVAL;
}

// Whether the filesystem took O_DIRECT. It is set after the open, because an open that creates a
// file and is then refused for O_DIRECT leaves the file behind.
Result<bool> make_direct(int fd, const struct stat& status, const std::string& path) {
  const int flags = ::fcntl(fd, F_GETFL);
  if (flags < 0) return path_error(errno, "open", path);
  if (::fcntl(fd, F_SETFL, flags | O_DIRECT) != 0) {
    if (errno == EINVAL || is_unsupported(errno)) return false;
    return path_error(errno, "open", path);
  }
  // An overlay takes the flag without asking the filesystem below, which then refuses each
  // transfer.
  if (!S_ISREG(status.st_mode) || reads_directly(fd, static_cast<uint64_t>(status.st_size))) {
    return true;
  }
  if (::fcntl(fd, F_SETFL, flags) != 0) return path_error(errno, "open", path);
  return false;
}

}  // namespace

bool is_unsupported(int error_number) {
  return error_number == EOPNOTSUPP || error_number == ENOSYS;
}

Error path_error(int error_number, std::string_view action, std::string_view path) {
  Error error = errno_error(error_number, fmt::format("cannot {} {}", action, path));
  switch (error_number) {
    case ENOTEMPTY:
    case EBUSY:  // a block device that somebody has claimed
      error.code = Code::kConflict;
      break;
    case ENOTDIR:
    case EISDIR:
    case ELOOP:
    case ENAMETOOLONG:
      error.code = Code::kInvalidArgument;
      break;
    case EROFS:
      error.code = Code::kPermissionDenied;
      break;
    case EFBIG:
      error.code = Code::kTooLarge;
      break;
    default:
      break;
  }
  return error;
}

Status done_or_error(int result, std::string_view action, std::string_view path) {
  if (result == 0) return {};
  return path_error(errno, action, path);
}

Result<std::unique_ptr<File>> make_file(UniqueFd fd, const std::string& path, Caching caching) {
  struct stat status{};
  if (::fstat(fd.get(), &status) != 0) return path_error(errno, "examine", path);
  if (S_ISDIR(status.st_mode)) return path_error(EISDIR, "open", path);
  if (caching == Caching::kDirect) {
    TRY_ASSIGN(const bool direct, make_direct(fd.get(), status, path));
    if (!direct) caching = Caching::kPageCache;
  }
  return std::unique_ptr<File>(std::make_unique<PosixFile>(std::move(fd), path, caching));
}

}  // namespace strata::io::posix
