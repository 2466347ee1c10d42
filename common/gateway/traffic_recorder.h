// TrafficRecorder: records each HTTP request in the metrics, the access log and the journal.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string>

#include "common/base/log.h"
#include "common/base/metrics/metrics.h"
#include "common/base/mutex.h"
#include "common/gateway/journal.h"
#include "common/gateway/line_allowance.h"
#include "common/net/http/server.h"

namespace strata::gateway {

// Thread rule: called on the loops of its server; the registry outlives it.
class TrafficRecorder final : public http::Observer {
 public:
  // listener_name: the metrics label, such as "s3". level: the level of access log lines; a
  // connection's first explained error has at least info. journal: may be null.
  TrafficRecorder(metrics::Registry& registry, std::string listener_name, log::Level level,
                  Journal* journal = nullptr);

  void connection_opened() noexcept override;
  void connection_closed() noexcept override;
  void exchange_done(const http::ExchangeRecord& record) noexcept override;
  void connection_failed(std::string_view peer, std::string_view error,
                         std::string_view reason) noexcept override;

  [[nodiscard]] int64_t connections() const noexcept {
    return open_.load(std::memory_order_relaxed);
  }

 private:
  // One operation's metric series, cached so that a request builds no labels.
  struct Operation {
    metrics::LatencyHistogram* latency = nullptr;
    std::map<int, metrics::Counter*> by_status;
  };
  void count(std::string_view operation, int status, std::chrono::nanoseconds elapsed);
  void log_failure(const http::ExchangeRecord& record, std::string_view operation) const;

  metrics::Registry& registry_;
  const std::string listener_name_;
  const log::Level level_;
  Journal* const journal_;
  metrics::Counter& accepted_;
  metrics::Counter& received_;
  metrics::Counter& sent_;
  std::atomic<int64_t> open_{0};
  Mutex mutex_;
  // Handlers name static operations, so their number is bounded.
  std::map<std::string, Operation, std::less<>> operations_ GUARDED_BY(mutex_);
  // By their error, so that a frequent one does not hide another.
  std::map<std::string, LineAllowance> failed_connections_ GUARDED_BY(mutex_);
};

}  // namespace strata::gateway
