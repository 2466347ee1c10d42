// Negotiation: the NBD handshake of one connection, as a state machine over bytes without a socket.
//
//   greeting -> client flags -> option* -> transmission | closed
//                                 \-> TLS handshake -> option*
//
// The server speaks first: greeting(). Then each consume() takes bytes of the client and replies to
// at most one option, which bounds the pending output; the caller sends it before it consumes more.
// Bytes that follow the option that enters transmission are left alone: they are requests.
//
// Limits: an option's data is at most kOptionBytesMax; up to kOversizedBytesMax are read and
// dropped after a refusal; beyond that, and after kOptionsMax options, the connection is closed.
//
// TLS: after the reply to STARTTLS the state is kStartTls. Bytes that followed that option were
// unprotected and must be dropped; earlier negotiation results are reset. The caller sends the
// reply, runs the TLS handshake, calls tls_started(), and continues with the decrypted stream.
//
// An export that must be waited for (async_leases.h): the state is kWait, and consume() is called
// again, with or without new bytes, when is_ready().
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "blockdev/device/export_table.h"
#include "blockdev/export/nbd/async_leases.h"
#include "blockdev/export/nbd/export_connections.h"
#include "blockdev/export/nbd/protocol.h"
#include "common/base/bytes.h"

namespace strata::nbd {

inline constexpr uint32_t kOptionBytesMax = 64 * 1024;
inline constexpr uint32_t kOversizedBytesMax = 1024 * 1024;
inline constexpr uint32_t kOptionsMax = 4096;
inline constexpr size_t kExportNameBytesMax = 4096;  // the protocol's limit for any string

// What a listener does about TLS.
enum class TlsMode : uint8_t {
  kOff,       // STARTTLS is unsupported
  kOptional,  // if the client asks
  kRequired,  // before anything else: FORCEDTLS in the protocol's words
};

class Negotiation {
 public:
  // Called once, when the client has chosen a writable export by this name. False: the client gets
  // it read-only.
  using AdmitWriter = std::function<bool(WriteOrder& order, std::string_view name)>;

  // client: as for ExportTable::lease_for(). uses: counts and limits each export's connections, and
  // outlives this and the result of take_use(); null: no counting. async_leases: acquires leases
  // that may block; null: this thread blocks. admit: needs `uses`; empty: all may write.
  explicit Negotiation(device::ExportTable& exports, TlsMode tls = TlsMode::kOff,
                       std::string client = std::string(device::kThisMachine),
                       ExportConnections* uses = nullptr, AsyncLeases* async_leases = nullptr,
                       AdmitWriter admit = {}) noexcept
      : exports_(exports),
        uses_(uses),
        async_leases_(async_leases),
        admit_(std::move(admit)),
        client_(std::move(client)),
        tls_(tls) {}
  ~Negotiation();
  Negotiation(const Negotiation&) = delete;
  Negotiation& operator=(const Negotiation&) = delete;

  // The server's first bytes.
  static void greeting(ByteVector& out);

  enum class State { kContinue, kWait, kStartTls, kTransmission, kClosed };
  struct Step {
    size_t consumed = 0;  // of the input; call again with the rest if the state is kContinue
    State state = State::kContinue;
  };
  // Appends what must be sent to `out`. After kClosed: send it, then close.
  [[nodiscard]] Step consume(Bytes input, ByteVector& out);

  // After kWait: whether consume() can continue.
  [[nodiscard]] bool is_ready() const {
    return pending_lease_ == nullptr || pending_lease_->is_done();
  }

  // Call once, after kStartTls, when the TLS handshake has succeeded.
  void tls_started() noexcept { protected_ = true; }

  // Why the handshake ended; empty after an orderly end. Points at static storage.
  [[nodiscard]] std::string_view problem() const noexcept { return problem_; }
  // Whether it ended because the client sent HTTP or TLS.
  [[nodiscard]] bool has_foreign_client() const noexcept { return foreign_client_; }
  // The export name that the client requested; an empty name selects the only export.
  [[nodiscard]] std::string_view export_name() const noexcept { return export_name_; }
  // The negotiated options. Valid after kTransmission.
  [[nodiscard]] const Session& session() const noexcept { return session_; }
  // The capabilities advertised to the client. Valid after kTransmission.
  [[nodiscard]] const device::Capabilities& capabilities() const noexcept { return capabilities_; }
  // The export that was chosen. Once, after kTransmission.
  [[nodiscard]] std::unique_ptr<device::ExportLease> take_lease() noexcept {
    return std::move(lease_);
  }
  // The connection's registration with that export; null if connections are not counted.
  [[nodiscard]] std::unique_ptr<ExportConnections::Use> take_use() noexcept {
    return std::move(use_);
  }

 private:
  enum class Expect { kClientFlags, kOptionHeader, kOptionData, kOversizedData };

  // Leases the export for this client. kBusy while that is pending; the option is then retried.
  [[nodiscard]] Result<AsyncLeases::Lease> lease(std::string_view name);
  // Caches the lease of an export that the client only queried.
  void keep(std::string_view name, AsyncLeases::Lease lease);
  [[nodiscard]] State on_client_flags();
  [[nodiscard]] State on_option_header(ByteVector& out);
  [[nodiscard]] State on_option(ByteVector& out);
  [[nodiscard]] State on_protected_option(Option option, ByteVector& out);
  [[nodiscard]] State on_export_name(ByteVector& out);
  void on_list(ByteVector& out);
  [[nodiscard]] State on_start_tls(ByteVector& out);
  void on_structured_reply(ByteVector& out);
  void on_extended_headers(ByteVector& out);
  void on_meta_context(ByteVector& out);
  [[nodiscard]] State on_info(ByteVector& out);
  // False if the export has as many connections as it may.
  [[nodiscard]] bool choose(std::string_view name, std::unique_ptr<device::ExportLease> lease);
  // The capabilities that choose() would grant now.
  [[nodiscard]] device::Capabilities expected_capabilities(std::string_view name,
                                                           device::ExportLease& lease) const;
  void reply(ByteVector& out, OptionReply type, Bytes data = {}) const;
  void reply_error(ByteVector& out, OptionReply type, std::string_view message) const;
  void reply_lease_error(ByteVector& out, const Error& error);
  // True once, so that a client cannot fill the log by repeating an option.
  [[nodiscard]] bool may_log_refusal() noexcept { return !std::exchange(refusal_logged_, true); }
  void reply_infos(ByteVector& out, std::string_view name, Bytes wanted,
                   const device::Geometry& geometry, const device::Capabilities& offer) const;
  [[nodiscard]] State close(std::string_view problem) noexcept;
  [[nodiscard]] bool needs_tls() const noexcept {
    return tls_ == TlsMode::kRequired && !protected_;
  }

  device::ExportTable& exports_;
  ExportConnections* const uses_;
  AsyncLeases* const async_leases_;
  const AdmitWriter admit_;
  std::shared_ptr<AsyncLeases::PendingLease> pending_lease_;  // being acquired
  std::string kept_name_;                                     // the export name of kept_
  AsyncLeases::Lease kept_;
  std::unique_ptr<ExportConnections::Use> use_;
  const std::string client_;
  Expect expect_ = Expect::kClientFlags;
  ByteVector pending_;  // the bytes received so far of the current message
  size_t expected_bytes_ = 4;
  uint32_t option_ = 0;
  uint32_t options_ = 0;
  bool fixed_newstyle_ = false;
  bool no_zeroes_ = false;
  const TlsMode tls_;
  bool protected_ = false;
  bool foreign_client_ = false;
  bool refusal_logged_ = false;
  Session session_;
  device::Capabilities capabilities_;
  std::string context_export_;  // the export that session_.allocation is about
  std::string_view problem_;
  std::string export_name_;
  std::unique_ptr<device::ExportLease> lease_;
};

}  // namespace strata::nbd
