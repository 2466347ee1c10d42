// Binds and probes the abstract Unix socket behind a LivenessToken.
#include "common/net/ceph/liveness_token.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <fstream>

namespace strata::ceph {
namespace {

// call: bind or connect. Gives 0 or errno.
template <typename Call>
int with_name(Call call, const UniqueFd& socket, std::string_view nonce) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  fmt::format_to_n(&name.sun_path[1], sizeof name.sun_path - 1, "strata-alive-{}", nonce);
  return call(socket.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0 ? 0 : errno;
}

UniqueFd datagram_socket() {
  return UniqueFd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
}

}  // namespace

LivenessToken::LivenessToken(std::string_view address) : socket_(datagram_socket()) {
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  struct stat network{};
  const size_t slash = address.rfind('/');
  if (boot.empty() || slash == std::string_view::npos) return;
  if (::stat("/proc/self/ns/net", &network) != 0) return;
  const std::string_view nonce = address.substr(slash + 1);
  if (with_name(::bind, socket_, nonce) != 0) return;
  // Includes the host address, because clones of a running VM share boot id and network namespace.
  prefix_ = fmt::format("{}/{}/{}/", boot, network.st_ino, address.substr(0, slash));
  text_ = prefix_ + std::string(nonce);
}

bool LivenessToken::has_ended(std::string_view other) const {
  if (other == kEnded) return true;
  if (prefix_.empty() || !other.starts_with(prefix_)) return false;
  return with_name(::connect, datagram_socket(), other.substr(prefix_.size())) == ECONNREFUSED;
}

}  // namespace strata::ceph
