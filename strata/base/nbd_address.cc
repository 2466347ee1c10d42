// Reads the NBD endpoint from the server's status, and forms URIs and connections from it.
#include "strata/base/nbd_address.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "common/base/codec/text.h"
#include "common/runtime/async/socket.h"
#include "common/runtime/io/file_system.h"
#include "strata/base/control_client.h"
#include "strata/routes/status.h"

namespace strata::app {

std::string nbd_unix_uri(const std::string& export_name, const std::string& socket) {
  return fmt::format("nbd+unix:///{}?socket={}", codec::uri_encode(export_name, true),
                     codec::uri_encode(socket, false));
}

Result<NbdAddress> NbdAddress::of_socket(std::string path) {
  NbdAddress out;
  if (path.size() < sizeof(sockaddr_un::sun_path)) {
    out.socket_ = std::move(path);
    return out;
  }
  const std::string folder = io::parent_path(path);
  out.folder_ = UniqueFd(open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!out.folder_.valid()) return errno_error(errno, "opening " + folder);
  // Not /proc/self: other processes use this path.
  out.socket_ = fmt::format("/proc/{}/fd/{}/{}", getpid(), out.folder_.get(),
                            path.substr(path.rfind('/') + 1));
  return out;
}

Result<NbdAddress> NbdAddress::find(const std::string& data) {
  TRY_ASSIGN(routes::ServerStatus status, call_route(data, routes::kGetStatus));
  std::string socket = codec::uri_decode(status.nbd_socket_encoded).value_or("");
  if (socket.empty()) socket = status.listeners["nbd_socket"];
  if (!socket.empty()) return of_socket(std::move(socket));
  if (const std::string& address = status.listeners["nbd"]; !address.empty()) {
    if (status.nbd_tls == "required") {
      return Error(Code::kUnsupported,
                   "the server takes NBD over TCP with TLS only; start it with --nbd-socket to use "
                   "its volumes from this machine");
    }
    TRY_ASSIGN(HostPort tcp, parse_host_port(address));
    return NbdAddress(std::move(tcp));
  }
  return Error(Code::kNotFound,
               "the server serves no NBD; start it with --nbd or --nbd-socket to use its volumes");
}

std::string NbdAddress::uri(const std::string& export_name) const {
  if (!socket_.empty()) return nbd_unix_uri(export_name, socket_);
  return fmt::format("nbd://{}/{}", tcp_.to_string(), codec::uri_encode(export_name, true));
}

Result<UniqueFd> NbdAddress::connect() const {
  if (!socket_.empty()) {
    TRY_ASSIGN(UniqueFd local, async::connect_unix(socket_));
    (void)fcntl(local.get(), F_SETFL, 0);
    return local;
  }
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(tcp_.host.c_str(), std::to_string(tcp_.port).c_str(), &wanted, &found) != 0) {
    return Error(Code::kIo, "cannot find the address " + tcp_.to_string());
  }
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> address(found, &freeaddrinfo);
  UniqueFd tcp(socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!tcp.valid() || ::connect(tcp.get(), address->ai_addr, address->ai_addrlen) != 0) {
    return errno_error(errno, "connecting to " + tcp_.to_string());
  }
  const int on = 1;
  (void)setsockopt(tcp.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return tcp;
}

std::vector<std::string> NbdAddress::client_arguments() const {
  if (!socket_.empty()) return {"-unix", socket_};
  return {tcp_.host, std::to_string(tcp_.port)};
}

}  // namespace strata::app
