// Opens, reads and writes the file of a recording.
#include "blockdev/crash_test/trace/recording_io.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "common/base/parse.h"

namespace strata::crash_test {

Result<uint64_t> open_recording_file(const std::string& path, UniqueFd& file) {
  file.reset(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat info{};
  if (!file.valid() || fstat(file.get(), &info) != 0) return errno_error(errno, "opening " + path);
  if (!S_ISREG(info.st_mode)) return Error(Code::kCorrupt, path + " is not a file");
  return static_cast<uint64_t>(info.st_size);
}

Status read_exactly(int file, uint64_t position, MutableBytes into) {
  while (!into.empty()) {
    const ssize_t got = pread(file, into.data(), into.size(), static_cast<off_t>(position));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return errno_error(errno, "reading the recording");
    if (got == 0) return Error(Code::kCorrupt, "the recording is cut short");
    into = into.subspan(static_cast<size_t>(got));
    position += static_cast<uint64_t>(got);
  }
  return {};
}

Status write_both(int file, uint64_t position, Bytes first, Bytes second) {
  while (!first.empty() || !second.empty()) {
    // pwritev does not change what it writes.
    const std::array<iovec, 2> parts = {{{const_cast<std::byte*>(first.data()), first.size()},
                                         {const_cast<std::byte*>(second.data()), second.size()}}};
    const ssize_t written = pwritev(file, parts.data(), parts.size(), static_cast<off_t>(position));
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return errno_error(written < 0 ? errno : EIO, "writing the recording");
    const auto done = static_cast<size_t>(written);
    const size_t of_first = std::min(done, first.size());
    first = first.subspan(of_first);
    second = second.subspan(done - of_first);
    position += done;
  }
  return {};
}

Error recording_is_full(uint64_t limit_bytes) {
  return Error(Code::kNoSpace,
               fmt::format("the recording is full at {}; write less, or raise --recording-limit",
                           format_size(limit_bytes)));
}

}  // namespace strata::crash_test
