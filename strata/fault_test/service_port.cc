// Lets the kernel choose a port, and claims it by the name of an abstract socket. The port itself
// cannot stay bound, since the service is to bind it.
#include "strata/fault_test/service_port.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>

namespace strata::app {

Result<ServicePort> claim_service_port() {
  constexpr int kAttemptsMax = 100;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const UniqueFd probe(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t length = sizeof(address);
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    if (::bind(probe.get(), generic, length) != 0) break;
    if (getsockname(probe.get(), generic, &length) != 0) break;
    ServicePort port{ntohs(address.sin_port),
                     UniqueFd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0))};
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    fmt::format_to(&name.sun_path[1], "strata-fault-port-{}", port.number);
    if (::bind(port.claim.get(), reinterpret_cast<sockaddr*>(&name), sizeof(name)) == 0)
      return port;
  }
  return errno_error(errno, "finding a free port for the service");
}

}  // namespace strata::app
