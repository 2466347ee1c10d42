// TlsChannel: the TLS session of an NBD connection, with its input and output buffers.
//
// Receive ciphertext into space(), report it with received(), and read() the plaintext. Pass
// plaintext to write(), and send the result of take_output(). That stays valid until the next call
// of take_output(), so receiving can continue during a send.
//
// Bounds: kCipherBytes of input, tls::kOutputBytesMax of output and as much being sent.
//
// Thread rule: its connection's thread.
#pragma once

#include <memory>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/net/tls/session.h"

namespace strata::nbd {

class TlsChannel {
 public:
  // Four of the longest records.
  static constexpr size_t kCipherBytes = 72 * kKiB;

  explicit TlsChannel(std::shared_ptr<const tls::Context> context);

  // Where the socket's next bytes go. Empty while what came before has not been read.
  [[nodiscard]] MutableBytes space() noexcept;
  void received(size_t bytes) noexcept { end_ += bytes; }

  // Goes on with the handshake; also after an error there may be output.
  [[nodiscard]] Status handshake();
  [[nodiscard]] bool established() const noexcept { return session_.established(); }

  // Decrypts into `into`; 0 when more must be received first.
  [[nodiscard]] Result<size_t> read(MutableBytes into);
  // Whether the client said that it sends no more.
  [[nodiscard]] bool ended() const noexcept { return session_.ended(); }
  // Encrypts as much as fits in the output buffer.
  [[nodiscard]] Result<size_t> write(Bytes plain) { return session_.write(plain); }
  void close() { session_.close(); }

  [[nodiscard]] bool has_output() const noexcept { return !session_.output().empty(); }
  [[nodiscard]] Bytes take_output();

 private:
  tls::Session session_;
  const std::unique_ptr<std::byte[]> cipher_;
  size_t begin_ = 0;
  size_t end_ = 0;
  ByteVector sending_;
};

}  // namespace strata::nbd
