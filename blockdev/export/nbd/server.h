// The NBD server: fixed newstyle handshake and transmission over TCP and Unix sockets.
//
// Source: NetworkBlockDevice/nbd, doc/proto.md. Each queue thread owns one io_uring that carries
// both the sockets and the disk of its connections; connections are assigned round-robin.
//
// Thread rule: start and stop from one thread outside the queue threads; disconnect and connections
// from any in between.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/export/nbd/negotiation.h"
#include "common/base/deadline.h"
#include "common/base/memory_account.h"
#include "common/base/metrics/metrics.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"
#include "common/net/tls/current_context.h"

namespace strata::nbd {

// A bound and listening stream socket, and what its clients must do about TLS.
struct Listener {
  UniqueFd socket;
  TlsMode tls = TlsMode::kOff;
};

struct ServerOptions {
  uint32_t threads = 1;
  uint32_t connections_max = 256;
  // Per export, so that no export takes all connections; 0: only the global limit applies.
  uint32_t export_connections_max = 0;
  // Requests of one connection being served at once; more wait in the socket.
  uint32_t requests_in_flight_max = 128;
  // Bytes of request buffers of one connection, at least 32 MiB; a request waits until they are
  // free.
  uint64_t buffer_bytes_max = uint64_t{64} * 1024 * 1024;
  // Bytes of request buffers of all connections together, shared equally by the threads, each of
  // which gets at least 32 MiB. A connection has a fair share of its thread's; see buffer_quota.h.
  uint64_t memory_bytes_max = uint64_t{1024} * 1024 * 1024;
  // The same for the connections of one export; 0: only the global limit applies.
  uint64_t export_bytes_max = 0;
  // How long a client may take to go on with a payload it began, or to read more of its replies.
  Duration stall_time = std::chrono::seconds(60);
  // The same for a client that holds more than its guaranteed buffers while others wait for some.
  Duration short_stall_time = std::chrono::seconds(5);
  // From the accept to the end of the handshake; then the connection is closed.
  Duration handshake_time = std::chrono::seconds(30);
  // The same once the client has asked for an export that must be waited for. On Ceph, the lock of
  // a server that has died can last over 30 seconds.
  Duration slow_handshake_time = std::chrono::minutes(2);
  // The context for new TLS sessions; outlives the server. Needed if a listener's mode is not kOff.
  const tls::CurrentContext* tls = nullptr;
  // The process-wide memory budget for buffers; null: no limit. Outlives the server.
  MemoryAccount* memory = nullptr;
};

// One thread's share of a byte budget; at least enough for one request.
[[nodiscard]] uint64_t per_thread_share(uint64_t bytes, const ServerOptions& options) noexcept;

class Server {
 public:
  // exports and registry outlive the server.
  [[nodiscard]] static Result<std::unique_ptr<Server>> start(std::vector<Listener> listeners,
                                                             device::ExportTable& exports,
                                                             metrics::Registry& registry,
                                                             ServerOptions options);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Stops accepting, serves received requests until the deadline, then closes every connection.
  // Overruns the deadline only while the disk still holds requests, which cannot be cancelled.
  void stop(Deadline deadline);
  // Closes the connections whose export has this name (ExportLease::name) or was requested by it;
  // replies in flight are lost. Does not wait. An empty name matches every export.
  void disconnect(const std::string& export_name);
  [[nodiscard]] uint32_t connections() const noexcept;

 private:
  struct Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::nbd
