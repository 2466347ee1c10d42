// Channel: sends and receives the bytes of one connection, with or without TLS.
//
// Thread rule: the connection's loop. At most one send and one fill at a time, and under TLS not
// both at once.
#pragma once

#include <cstdint>
#include <memory>

#include "common/net/http/read_buffer.h"
#include "common/net/tls/session.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/page_pipe.h"
#include "common/runtime/async/socket.h"
#include "common/runtime/async/task.h"

namespace strata::http {

// The TLS state of a connection.
struct Encryption {
  Encryption(std::shared_ptr<const tls::Context> context, BlockPool& blocks)
      : session(std::move(context)), received(blocks) {}
  tls::Session session;
  ReadBuffer received;   // still encrypted
  bool in_bulk = false;  // the peer sends more than fits an idle connection's buffer
};

// A source of caller-provided receive buffers, and the number of body bytes still expected.
struct ExternalBuffer {
  async::BufferProvider* provider = nullptr;
  uint64_t bytes_max = 0;
};

struct Channel {
  Channel(async::Socket connected, BlockPool& blocks) noexcept
      : socket(std::move(connected)), buffer(blocks), pool(blocks) {}

  async::Socket socket;
  ReadBuffer buffer;
  BlockPool& pool;
  std::unique_ptr<Encryption> encryption;  // null: without TLS
  uint64_t received = 0;                   // bytes of the present exchange, either way, decrypted
  uint64_t sent = 0;
  bool broken = false;  // a send or receive failed; the channel is unusable
  // Progress of the current wait for the peer; see StallMonitor.
  SteadyTime waits_since{};  // start of the wait, or last progress; 0: not waiting
  int unsent_bytes = 0;      // in the socket's send queue at the last check

  // Performs the server side of the TLS handshake. If the peer speaks plaintext, fails with
  // tls::kReasonNotTls; its bytes are then in the buffer and the channel continues without TLS.
  [[nodiscard]] async::Task<Status> begin_tls(std::shared_ptr<const tls::Context> context,
                                              Deadline deadline);
  // Sends both pieces (in one call without TLS) and counts them. Sets `broken` on failure.
  [[nodiscard]] async::Task<Status> send(Bytes first, Bytes second, Duration timeout);
  // Like send(), for bytes in a pipe; without TLS only.
  [[nodiscard]] async::Task<Status> send_pages(async::PagePipe& pages, size_t bytes,
                                               Duration timeout);
  // Receives into the buffer's free space. Returns the byte count, 0 at end of stream.
  [[nodiscard]] async::Task<Result<size_t>> fill(Deadline deadline);
  // Like fill(), for large bodies. Takes a block only once data is available, so that a waiting
  // connection holds little memory.
  [[nodiscard]] async::Task<Result<size_t>> fill_large(Deadline deadline);
  // Receives into the provider's buffer if it has one; `piece` is then the data received there.
  [[nodiscard]] async::Task<Result<size_t>> fill_external(ExternalBuffer wanted, Bytes& piece,
                                                          Deadline deadline);
  // Shuts down the sending side. False if the connection is already gone.
  [[nodiscard]] async::Task<bool> end_sending(Deadline deadline);
  // Releases the buffer memory that an idle connection does not need.
  void shrink();

 private:
  [[nodiscard]] async::Task<Status> send_encrypted(Bytes first, Bytes second, Duration timeout);
  [[nodiscard]] async::Task<Result<size_t>> fill_decrypted(Deadline deadline, bool large);
  void count_received(const Result<size_t>& got) noexcept;
  // Sends the TLS session's pending output.
  [[nodiscard]] async::Task<Status> flush(Deadline deadline);
  // Receives encrypted bytes; 0 at the peer's end.
  [[nodiscard]] async::Task<Result<size_t>> receive_encrypted(Deadline deadline);
};

}  // namespace strata::http
