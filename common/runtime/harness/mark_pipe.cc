// MarkPipe: creates the FIFO, and reads lines from it without blocking.
#include "common/runtime/harness/mark_pipe.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>

namespace strata::harness {

Result<MarkPipe> MarkPipe::create(const std::string& path) {
  if (mkfifo(path.c_str(), 0600) != 0) return errno_error(errno, "making " + path);
  // Opened for writing too, so that there is no EOF when a writer closes it.
  UniqueFd pipe(open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
  if (!pipe.valid() || fchmod(pipe.get(), 0622) != 0) return errno_error(errno, "opening " + path);
  return MarkPipe(std::move(pipe));
}

Result<std::vector<std::string>> MarkPipe::take() {
  std::vector<std::string> lines;
  int waiting = 0;
  if (ioctl(pipe_.get(), FIONREAD, &waiting) != 0) return errno_error(errno, "reading the marks");
  if (waiting == 0) return lines;
  std::string text(static_cast<size_t>(waiting), '\0');
  if (read(pipe_.get(), text.data(), text.size()) != waiting) {
    return Error(Code::kIo, "another program reads the marks; a workload only writes them");
  }
  for (const char c : text) {
    if (c == '\n') {
      lines.push_back(std::exchange(line_, {}));
    } else if (c != '\0' && line_.size() < kMarkBytesMax) {
      line_ += c;
    } else {
      return Error(Code::kInvalidArgument,
                   fmt::format("a mark is a line of text of at most {} bytes", kMarkBytesMax));
    }
  }
  return lines;
}

Status MarkPipe::check_complete() const {
  if (line_.empty()) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the mark '{}' does not end with a newline", line_.substr(0, 40)));
}

Status write_marks(const std::string& path, std::span<const std::string> marks) {
  (void)unlink(path.c_str());
  std::ofstream file(path);
  for (const std::string& mark : marks) file << mark << '\n';
  if (!file.flush() || chmod(path.c_str(), 0644) != 0) return errno_error(errno, "writing " + path);
  return {};
}

}  // namespace strata::harness
