// NbdAddress: the running server's NBD endpoint, for clients on this machine.
#pragma once

#include <string>
#include <vector>

#include "common/base/parse.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::app {

// "nbd+unix:///EXPORT?socket=PATH", with reserved characters percent-encoded.
[[nodiscard]] std::string nbd_unix_uri(const std::string& export_name, const std::string& socket);

// The address is valid only while this object lives.
class NbdAddress {
 public:
  // The address of the data folder's server: its Unix socket, else its TCP port. kNotFound if it
  // serves no NBD, kUnsupported if it requires TLS.
  [[nodiscard]] static Result<NbdAddress> find(const std::string& data);

  // A path that is too long for a socket address is replaced by a shorter alias.
  [[nodiscard]] static Result<NbdAddress> of_socket(std::string path);
  explicit NbdAddress(HostPort tcp) : tcp_(std::move(tcp)) {}

  [[nodiscard]] std::string uri(const std::string& export_name) const;
  // A blocking socket that is connected to it.
  [[nodiscard]] Result<UniqueFd> connect() const;
  // The address as arguments of nbd-client, which precede the device.
  [[nodiscard]] std::vector<std::string> client_arguments() const;

 private:
  NbdAddress() = default;
  std::string socket_;  // empty: TCP
  HostPort tcp_;
  UniqueFd folder_;  // keeps the shorter path valid
};

}  // namespace strata::app
