// Socket activation: adopts the listeners that a service manager passed to this process, like
// sd_listen_fds(3) but without libsystemd.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/parse.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::async {

inline constexpr int kFirstActivatedSocket = 3;
inline constexpr size_t kActivatedSocketsMax = 16;

// LISTEN_PID and LISTEN_FDS as the environment has them; empty: not there.
struct Activation {
  std::string_view pid;
  std::string_view sockets;
};

// The listening stream sockets, from `first` on; none if they are meant for another process. The
// caller owns them. kInvalidArgument if what was handed over is something else.
[[nodiscard]] Result<std::vector<UniqueFd>> take_activated_sockets(
    const Activation& activation, int64_t own_pid, int first = kFirstActivatedSocket);

// Where clients of this host reach a listening socket: one of the two, or neither for a Unix socket
// without a file.
struct SocketEndpoint {
  std::optional<std::string> path = {};  // absolute
  std::optional<HostPort> tcp = {};
};
[[nodiscard]] SocketEndpoint endpoint_of_socket(int fd);

}  // namespace strata::async
