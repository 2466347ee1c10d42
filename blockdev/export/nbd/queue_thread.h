// QueueThread: one NBD event loop: a thread, its ring and the connections assigned to it. The first
// thread also accepts.
//
// Thread rule: adopt, disconnect, request_stop and join from any thread; all else on its own.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "blockdev/export/nbd/buffer_quota.h"
#include "blockdev/export/nbd/connection.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"

namespace strata::nbd {

// What the threads of one server share.
struct ServerShared {
  ServerShared(device::ExportTable& table, metrics::Registry& registry, ServerOptions settings)
      : exports(table),
        instruments(registry),
        options(settings),
        uses(settings.export_connections_max == 0 ? settings.connections_max
                                                  : settings.export_connections_max),
        async_leases(table) {}
  device::ExportTable& exports;
  Instruments instruments;
  const ServerOptions options;
  ExportConnections uses;
  AsyncLeases async_leases;
  GreetingDelay greeting_delay;
  MemoryTurns memory_turns;
  std::atomic<uint32_t> connections{0};
  std::atomic<uint64_t> next_id{1};
};

class QueueThread {
 public:
  using Dispatch = std::function<void(Listener)>;

  // This thread accepts on `listeners`, and passes each new socket with its TLS mode to `dispatch`.
  [[nodiscard]] static Result<std::unique_ptr<QueueThread>> create(ServerShared& shared,
                                                                   std::vector<Listener> listeners,
                                                                   Dispatch dispatch);
  ~QueueThread();
  QueueThread(const QueueThread&) = delete;
  QueueThread& operator=(const QueueThread&) = delete;

  [[nodiscard]] Status start();
  // Serves the socket, which counts in shared.connections already.
  void adopt(Listener arrival);
  // Closes its connections to that export.
  void disconnect(const std::string& export_name);
  void request_stop(Deadline deadline);
  void join();

 private:
  struct Accept : ring::Operation {
    QueueThread* thread = nullptr;
    Listener listener;
    UniqueFd arrived;  // accepted, but waiting for the descriptor budget
    bool started = false;
    bool failing = false;  // only the first of the failures in a row is logged
  };

  QueueThread(ServerShared& shared, std::unique_ptr<ring::Ring> ring,
              std::vector<Listener> listeners, Dispatch dispatch);
  void run();
  void take_inbox() REQUIRES(own_thread_);
  void pump() REQUIRES(own_thread_);
  void retry_starved() REQUIRES(own_thread_);
  void report_memory_wait(bool wants) noexcept REQUIRES(own_thread_);
  void trim_if_wanted() noexcept REQUIRES(own_thread_);
  void close_due(SteadyTime now) REQUIRES(own_thread_);
  void destroy(Connection& connection) REQUIRES(own_thread_);
  void arm_accepts() REQUIRES(own_thread_);
  void accepted(Accept& accept, int32_t result);
  void pause_accepts() REQUIRES(own_thread_);
  [[nodiscard]] bool try_admit(Accept& accept) REQUIRES(own_thread_);
  [[nodiscard]] bool stopped() const noexcept REQUIRES(own_thread_);

  ServerShared& shared_;
  std::unique_ptr<ring::Ring> ring_;
  Dispatch dispatch_;
  ThreadChecker own_thread_;
  std::vector<std::unique_ptr<Accept>> accepts_ GUARDED_BY(own_thread_);
  SteadyTime retry_accept_ GUARDED_BY(own_thread_) = SteadyTime::max();
  BufferQuota buffers_ GUARDED_BY(own_thread_);
  PumpList pumps_ GUARDED_BY(own_thread_);
  BusyPoll busy_poll_;
  std::vector<std::unique_ptr<Connection>> connections_ GUARDED_BY(own_thread_);
  SteadyTime next_due_ GUARDED_BY(own_thread_) = SteadyTime::max();
  SteadyTime next_trim_ GUARDED_BY(own_thread_){};
  SteadyTime now_ GUARDED_BY(own_thread_){};
  bool wants_ GUARDED_BY(own_thread_) = false;  // waiting, as reported to the MemoryAccount
  bool stopping_ GUARDED_BY(own_thread_) = false;

  Mutex mutex_;
  std::vector<Listener> arrivals_ GUARDED_BY(mutex_);
  std::vector<std::string> ended_ GUARDED_BY(mutex_);  // exports whose connections are closed
  std::optional<Deadline> stop_ GUARDED_BY(mutex_);
  std::atomic<bool> inbox_pending_{false};  // set after any of the above changes
  std::thread thread_;
};

}  // namespace strata::nbd
