// Checks the descriptor of --ready-fd, and writes to it.
#include "strata/serve/ready_fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "common/base/log.h"

namespace strata::app {

Status claim_ready_fd(int fd) {
  const int flags = fcntl(fd, F_GETFL);
  if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY) {
    return Error(Code::kInvalidArgument,
                 fmt::format("--ready-fd: descriptor {} is not open for writing", fd));
  }
  if (fd > STDERR_FILENO) fcntl(fd, F_SETFD, FD_CLOEXEC);
  return {};
}

void report_ready(int fd, const routes::ServerStatus& status) {
  if (dprintf(fd, "%s\n", codec::encode_json(status).c_str()) < 0) {
    log::warning("server.ready_fd", {{"error", errno_error(errno, "cannot write").message}});
  }
  if (fd > STDERR_FILENO) close(fd);
}

}  // namespace strata::app
