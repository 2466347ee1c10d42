// NbdConnection: the client handshake (NBD_OPT_GO), requests and simple replies.
#include "blockdev/export/host/nbd_connection.h"

#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace strata::host {
namespace {

constexpr uint32_t kOptionReplyBytesMax = 8192;
constexpr size_t kOptionRepliesMax = 16;

Error connection_ended() {
  return Error(Code::kClosed, "the connection to the server has ended");
}

Error not_nbd() {
  return Error(Code::kIo, "the server's answer is not NBD");
}

template <typename Number>
void append_big(ByteVector& out, Number number) {
  out.resize(out.size() + sizeof number);
  store_big(out.data() + out.size() - sizeof number, number);
}

// The client's flags, and NBD_OPT_GO without a request for more information.
ByteVector go_request(const std::string& export_name) {
  const auto name_bytes = static_cast<uint32_t>(export_name.size());
  ByteVector out;
  append_big<uint32_t>(out, nbd::kHandshakeFixedNewstyle | nbd::kHandshakeNoZeroes);
  append_big(out, nbd::kOptionMagic);
  append_big(out, static_cast<uint32_t>(nbd::Option::kGo));
  append_big<uint32_t>(out, 4 + name_bytes + 2);
  append_big(out, name_bytes);
  const Bytes name = as_bytes(export_name);
  out.insert(out.end(), name.begin(), name.end());
  append_big<uint16_t>(out, 0);
  return out;
}

}  // namespace

Result<NbdConnection> NbdConnection::open(UniqueFd socket, const std::string& export_name) {
  NbdConnection connection(std::move(socket));
  TRY(connection.negotiate(export_name));
  return connection;
}

Status NbdConnection::negotiate(const std::string& export_name) {
  std::array<std::byte, 18> greeting{};
  TRY(receive(greeting));
  if (load_big<uint64_t>(greeting.data()) != nbd::kServerMagic) return not_nbd();
  TRY(send_all(go_request(export_name), false));
  for (size_t i = 0; i < kOptionRepliesMax; ++i) {
    std::array<std::byte, 20> head{};
    TRY(receive(head));
    const auto kind = static_cast<nbd::OptionReply>(load_big<uint32_t>(head.data() + 12));
    const auto length = load_big<uint32_t>(head.data() + 16);
    if (load_big<uint64_t>(head.data()) != nbd::kOptionReplyMagic || length > kOptionReplyBytesMax)
      break;
    ByteVector body(length);
    TRY(receive(body));
    if (kind == nbd::OptionReply::kAck) return size_bytes_ > 0 ? Status() : not_nbd();
    if (kind != nbd::OptionReply::kInfo) {
      return Error(Code::kConflict, "the server refuses the volume: " + to_string(body));
    }
    if (length == 14 &&
        load_big<uint16_t>(body.data()) == static_cast<uint16_t>(nbd::Info::kBlockSize)) {
      block_bytes_min_ = load_big<uint32_t>(body.data() + 2);
    }
    if (length == 12 &&
        load_big<uint16_t>(body.data()) == static_cast<uint16_t>(nbd::Info::kExport)) {
      size_bytes_ = load_big<uint64_t>(body.data() + 2);
      flags_ = load_big<uint16_t>(body.data() + 10);
    }
  }
  return not_nbd();
}

Status NbdConnection::send(const nbd::RequestHeader& request, Bytes payload) const {
  std::array<std::byte, nbd::kRequestBytes> head{};
  store_big(head.data(), nbd::kRequestMagic);
  store_big(head.data() + 4, request.flags);
  store_big(head.data() + 6, request.command);
  store_big(head.data() + 8, request.cookie);
  store_big(head.data() + 16, request.offset);
  store_big(head.data() + 24, static_cast<uint32_t>(request.length));
  TRY(send_all(head, !payload.empty()));
  return send_all(payload, false);
}

Result<NbdConnection::Reply> NbdConnection::receive_reply() const {
  std::array<std::byte, nbd::kSimpleReplyBytes> head{};
  TRY(receive(head));
  if (load_big<uint32_t>(head.data()) != nbd::kSimpleReplyMagic) return not_nbd();
  return Reply{.cookie = load_big<uint64_t>(head.data() + 8),
               .error = load_big<uint32_t>(head.data() + 4)};
}

Status NbdConnection::receive(MutableBytes into) const {
  while (!into.empty()) {
    const ssize_t got = recv(socket_.get(), into.data(), into.size(), MSG_WAITALL);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return connection_ended();
    into = into.subspan(static_cast<size_t>(got));
  }
  return {};
}

Status NbdConnection::send_all(Bytes bytes, bool more) const {
  while (!bytes.empty()) {
    const ssize_t sent =
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | (more ? MSG_MORE : 0));
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return connection_ended();
    bytes = bytes.subspan(static_cast<size_t>(sent));
  }
  return {};
}

void NbdConnection::shut_down() const noexcept {
  shutdown(socket_.get(), SHUT_RDWR);
}

}  // namespace strata::host
