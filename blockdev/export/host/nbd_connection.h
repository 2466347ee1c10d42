// NbdConnection: a minimal NBD client for one export, with any number of requests in flight.
//
// Thread rule: one thread sends and one receives; every call blocks.
#pragma once

#include <cstdint>
#include <string>

#include "blockdev/export/nbd/protocol.h"
#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::host {

class NbdConnection {
 public:
  // Does the handshake on a connected socket. A refusal carries the server's error message.
  [[nodiscard]] static Result<NbdConnection> open(UniqueFd socket, const std::string& export_name);

  [[nodiscard]] uint64_t size_bytes() const noexcept { return size_bytes_; }
  // What the offsets and lengths of requests must be multiples of.
  [[nodiscard]] uint32_t block_bytes_min() const noexcept { return block_bytes_min_; }
  // Tests a transmission flag, such as nbd::kReadOnly or nbd::kSendTrim.
  [[nodiscard]] bool has(uint16_t flag) const noexcept { return (flags_ & flag) != 0; }

  // All three give kClosed when the connection has ended.
  [[nodiscard]] Status send(const nbd::RequestHeader& request, Bytes payload = {}) const;
  struct Reply {
    uint64_t cookie = 0;
    uint32_t error = 0;
  };
  // The data of a read that succeeded follows it.
  [[nodiscard]] Result<Reply> receive_reply() const;
  [[nodiscard]] Status receive(MutableBytes into) const;

  // Ends both directions; whoever waits in a call returns.
  void shut_down() const noexcept;

 private:
  explicit NbdConnection(UniqueFd socket) : socket_(std::move(socket)) {}
  [[nodiscard]] Status send_all(Bytes bytes, bool more) const;
  [[nodiscard]] Status negotiate(const std::string& export_name);

  UniqueFd socket_;
  uint64_t size_bytes_ = 0;
  uint32_t block_bytes_min_ = 1;
  uint16_t flags_ = 0;
};

}  // namespace strata::host
