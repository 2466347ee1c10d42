// TlsChannel: moves bytes between its buffers and the TLS session.
#include "blockdev/export/nbd/tls_channel.h"

#include <cstring>

namespace strata::nbd {

TlsChannel::TlsChannel(std::shared_ptr<const tls::Context> context)
    : session_(std::move(context)),
      cipher_(std::make_unique_for_overwrite<std::byte[]>(kCipherBytes)) {}

MutableBytes TlsChannel::space() noexcept {
  if (begin_ > 0) {
    std::memmove(cipher_.get(), cipher_.get() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  return {cipher_.get() + end_, kCipherBytes - end_};
}

Status TlsChannel::handshake() {
  Bytes input(cipher_.get() + begin_, end_ - begin_);
  const Status status = session_.handshake(input);
  begin_ = end_ - input.size();
  return status;
}

Result<size_t> TlsChannel::read(MutableBytes into) {
  Bytes input(cipher_.get() + begin_, end_ - begin_);
  Result<size_t> got = session_.read(input, into);
  begin_ = end_ - input.size();
  return got;
}

Bytes TlsChannel::take_output() {
  const Bytes output = session_.output();
  sending_.assign(output.begin(), output.end());
  session_.consume(sending_.size());
  return sending_;
}

}  // namespace strata::nbd
