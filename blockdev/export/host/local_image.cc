// LocalImage: opening and reading; and the writing of temporary files.
#include "blockdev/export/host/local_image.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/export/host/command.h"
#include "common/base/strings.h"
#include "common/runtime/io/sparse.h"

namespace strata::host {
namespace {

Status with_copy_advice(Status status) {
  if (status.ok() || status.error().code != Code::kConflict) return status;
  return Error(Code::kConflict, status.error().message +
                                    ": the copy would be of no one moment. End that, or use "
                                    "`strata volume import --while-in-use`");
}

Status write_whole(int fd, const std::string& folder, uint64_t offset, Bytes bytes) {
  while (!bytes.empty()) {
    const ssize_t done = pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (done < 0 && errno == EINTR) continue;
    if (done <= 0) return errno_error(done < 0 ? errno : EIO, "writing a file in " + folder);
    bytes = bytes.subspan(static_cast<size_t>(done));
    offset += static_cast<uint64_t>(done);
  }
  return {};
}

}  // namespace

Result<std::shared_ptr<LocalImage>> LocalImage::open(const std::string& path) {
  // Without O_NONBLOCK, opening a FIFO would wait for a writer.
  UniqueFd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!fd.valid()) return errno_error(errno, "opening " + path);
  return of(std::move(fd), path);
}

Result<std::shared_ptr<LocalImage>> LocalImage::of(UniqueFd fd, const std::string& name) {
  std::shared_ptr<LocalImage> out(new LocalImage);
  if (fstat(fd.get(), &out->opened_) != 0) return errno_error(errno, "stat of " + name);
  if (!S_ISREG(out->opened_.st_mode) && !out->is_block_device()) {
    return Error(Code::kInvalidArgument, name + " is neither a file nor a block device");
  }
  // stat does not give the size of a block device.
  const off_t end = lseek(fd.get(), 0, SEEK_END);
  if (end < 0) return errno_error(errno, "size of " + name);
  out->size_ = static_cast<uint64_t>(end);
  out->fd_ = std::move(fd);
  out->name_ = name;
  return out;
}

Result<std::shared_ptr<LocalImage>> LocalImage::of(UnnamedFile file) {
  TRY_ASSIGN(auto out, open(file.path()));
  out->temporary_.emplace(std::move(file));
  return out;
}

uint64_t LocalImage::size_bytes() const {
  struct stat now{};
  if (!accepts_writers_ || fstat(fd_.get(), &now) != 0) return size_;
  return std::max(size_, static_cast<uint64_t>(now.st_size));
}

uint64_t LocalImage::next_data(uint64_t offset) const {
  return std::max(offset, io::skip_hole(fd_.get(), offset, size_bytes()));
}

Status LocalImage::read(uint64_t offset, MutableBytes to) {
  while (!to.empty()) {
    const ssize_t got = pread(fd_.get(), to.data(), to.size(), static_cast<off_t>(offset));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0)
      return errno_error(errno, fmt::format("{} cannot be read at byte {}", name_, offset));
    if (got == 0) return Error(Code::kIo, "the image became shorter while it was read");
    to = to.subspan(static_cast<size_t>(got));
    offset += static_cast<uint64_t>(got);
  }
  return {};
}

std::string LocalImage::path() const {
  return fmt::format("/proc/{}/fd/{}", getpid(), fd_.get());
}

Status LocalImage::lock_for_copy() {
  TRY(check_no_writer());
  return with_copy_advice(guard::lock_disk(fd_.get(), name_, guard::Use::kCopy));
}

Status LocalImage::check_no_writer() const {
  // Not path(): /proc may be that of another PID namespace.
  const std::string own = fmt::format("/proc/self/fd/{}", fd_.get());
  TRY(with_copy_advice(guard::check_not_in_use(own, name_, guard::Use::kCopy)));
  return with_copy_advice(guard::check_not_written(fd_.get(), name_, opened_));
}

bool LocalImage::changed() const {
  if (accepts_writers_) return false;
  struct stat now{};
  return fstat(fd_.get(), &now) != 0 || now.st_ctim.tv_sec != opened_.st_ctim.tv_sec ||
         now.st_ctim.tv_nsec != opened_.st_ctim.tv_nsec;
}

Error with_file_name(Error error, const std::string& path, const std::string& name) {
  std::string& text = error.message;
  for (size_t at = text.find(path); at != std::string::npos; at = text.find(path, at)) {
    // /proc/7/fd/1 is also how /proc/7/fd/12 begins.
    const bool whole = !is_digit(text[at + path.size()]);
    if (whole) text.replace(at, path.size(), name);
    at += whole ? name.size() : path.size();
  }
  return error;
}

Result<UnnamedFile> scratch_file(const std::string& folder, std::string_view what) {
  constexpr mode_t kOwnerOnly = 0600;
  static uint64_t count = 0;
  return UnnamedFile::create(folder, fmt::format("{}-{}-{}", what, getpid(), ++count), kOwnerOnly);
}

Status write_sparse(const UnnamedFile& file, const std::string& folder, uint64_t offset,
                    Bytes bytes) {
  io::NonzeroRun part = io::next_nonzero_run(bytes, 0, offset);
  if (part) TRY(check_reserve(folder));
  for (; part; part = io::next_nonzero_run(bytes, part.end, offset)) {
    TRY(write_whole(file.descriptor(), folder, offset + part.begin,
                    bytes.subspan(part.begin, part.size())));
  }
  return {};
}

Status write_output_sparse(const std::vector<std::string>& command, UnnamedFile& file,
                           const std::string& folder) {
  uint64_t length = 0;
  TRY(run_piped(command, [&](Bytes piece) -> Status {
    // Endless zeroes would never fill the disk.
    if (length > 2 * image::kDiskBytesMax)
      return Error(Code::kTooLarge, "it is longer than any image");
    return write_sparse(file, folder, std::exchange(length, length + piece.size()), piece);
  }));
  return file.set_size(length);
}

}  // namespace strata::host
