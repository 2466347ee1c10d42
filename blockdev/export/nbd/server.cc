// nbd::Server: starts and stops the queue threads, and distributes new connections among them.
#include "blockdev/export/nbd/server.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/export/nbd/queue_thread.h"
#include "common/base/log.h"
#include "common/base/thread_checker.h"

namespace strata::nbd {
namespace {

constexpr uint32_t kThreadsMax = 64;
constexpr uint32_t kRequestsInFlightMax = 4096;

Status check_options(const ServerOptions& options) {
  if (options.threads == 0 || options.threads > kThreadsMax) {
    return Error(Code::kInvalidArgument,
                 fmt::format("NBD threads must be from 1 to {}", kThreadsMax));
  }
  if (options.connections_max == 0) {
    return Error(Code::kInvalidArgument, "the NBD connection limit must be at least 1");
  }
  if (options.requests_in_flight_max == 0 ||
      options.requests_in_flight_max > kRequestsInFlightMax) {
    return Error(Code::kInvalidArgument,
                 fmt::format("NBD requests in flight must be from 1 to {}", kRequestsInFlightMax));
  }
  if (options.export_bytes_max != 0 && options.export_bytes_max < kPayloadBytesMax) {
    return Error(Code::kInvalidArgument,
                 "the NBD buffer limit of an export must be at least 32 MiB, the longest request");
  }
  if (options.buffer_bytes_max < kPayloadBytesMax) {
    return Error(Code::kInvalidArgument,
                 "the NBD buffer limit must be at least 32 MiB, the longest request");
  }
  return {};
}

Status check_tls(const std::vector<Listener>& listeners, const ServerOptions& options) {
  for (const Listener& listener : listeners) {
    if (listener.tls == TlsMode::kOff || options.tls != nullptr) continue;
    return Error(Code::kInvalidArgument, "an NBD listener with TLS needs a certificate or keys");
  }
  return {};
}

}  // namespace

uint64_t per_thread_share(uint64_t bytes, const ServerOptions& options) noexcept {
  return std::max<uint64_t>(bytes / options.threads, kPayloadBytesMax);
}

struct Server::Impl {
  Impl(device::ExportTable& exports, metrics::Registry& registry, ServerOptions options)
      : shared(std::make_shared<ServerShared>(exports, registry, options)) {}

  // Called on the first thread for every accepted socket.
  void dispatch(Listener arrival) {
    first_thread.check();
    if (shared->connections.load(std::memory_order_relaxed) >= shared->options.connections_max) {
      shared->instruments.refused_connections.add();
      log::warning("nbd.refused", {{"reason", "too many connections"},
                                   {"limit", shared->options.connections_max},
                                   {"advice", "--nbd-connections allows more"}});
      return;
    }
    shared->connections.fetch_add(1, std::memory_order_relaxed);
    shared->instruments.accepted.add();
    threads[next_thread]->adopt(std::move(arrival));
    next_thread = (next_thread + 1) % threads.size();
  }

  // Shared with the metrics gauge, which may be asked after the server is gone.
  std::shared_ptr<ServerShared> shared;
  std::vector<std::unique_ptr<QueueThread>> threads;
  ThreadChecker first_thread;
  size_t next_thread GUARDED_BY(first_thread) = 0;
  bool stopped = false;
};

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Server::~Server() {
  stop(Deadline::after(Duration(0)));
}

Result<std::unique_ptr<Server>> Server::start(std::vector<Listener> listeners,
                                              device::ExportTable& exports,
                                              metrics::Registry& registry, ServerOptions options) {
  TRY(check_options(options));
  TRY(check_tls(listeners, options));
  auto impl = std::make_unique<Impl>(exports, registry, options);
  Impl* const raw = impl.get();
  for (uint32_t i = 0; i < options.threads; ++i) {
    TRY_ASSIGN(auto thread,
               QueueThread::create(*impl->shared, std::move(listeners),
                                   [raw](Listener one) { raw->dispatch(std::move(one)); }));
    listeners.clear();
    impl->threads.push_back(std::move(thread));
  }
  registry.gauge("strata_nbd_connections", "NBD connections open now.", {},
                 [shared = impl->shared] { return double(shared->connections.load()); });
  std::unique_ptr<Server> server(new Server(std::move(impl)));
  for (const auto& thread : server->impl_->threads) TRY(thread->start());
  return server;
}

void Server::stop(Deadline deadline) {
  if (std::exchange(impl_->stopped, true)) return;
  for (const auto& thread : impl_->threads) thread->request_stop(deadline);
  for (const auto& thread : impl_->threads) thread->join();
  // The metrics gauge keeps ServerShared alive, possibly longer than the export table.
  impl_->shared->async_leases.stop();
}

void Server::disconnect(const std::string& export_name) {
  for (const auto& thread : impl_->threads) thread->disconnect(export_name);
}

uint32_t Server::connections() const noexcept {
  return impl_->shared->connections.load(std::memory_order_relaxed);
}

}  // namespace strata::nbd
