// Updates request metrics and writes access log lines.
#include "common/gateway/traffic_recorder.h"

#include <algorithm>

#include "common/base/log_batch.h"
#include "common/gateway/api.h"

namespace strata::gateway {
namespace {

// Writes a request's line: the fields that all have, and then `more`.
template <typename... More>
void write_request_line(log::Level level, const http::ExchangeRecord& record,
                        std::string_view listener_name, std::string_view operation, More... more) {
  const double milliseconds = std::chrono::duration<double, std::milli>(record.elapsed).count();
  log::write_batched(level, "request",
                     {{"id", record.request_id},
                      {"wire", listener_name},
                      {"operation", operation},
                      {"method", record.method},
                      {"path", record.path},
                      {"status", record.status},
                      {"in", record.request_bytes},
                      {"out", record.response_bytes},
                      {"ms", milliseconds},
                      {"peer", record.peer},
                      more...});
}

// AWS's other APIs share the S3 port, so the listener's name does not identify them.
template <typename... More>
void log_request(log::Level level, const http::ExchangeRecord& record,
                 std::string_view listener_name, std::string_view operation, More... more) {
  const Api& api = api_of(record.summary);
  if (api.is_aws && &api != &kS3Api) {
    write_request_line(level, record, listener_name, operation, log::Field("api", api.name),
                       more...);
  } else {
    write_request_line(level, record, listener_name, operation, more...);
  }
}

}  // namespace

TrafficRecorder::TrafficRecorder(metrics::Registry& registry, std::string listener_name,
                                 log::Level level, Journal* journal)
    : registry_(registry),
      listener_name_(std::move(listener_name)),
      level_(level),
      journal_(journal),
      accepted_(registry.counter("strata_http_connections_total", "Connections accepted.",
                                 {{"wire", listener_name_}})),
      received_(registry.counter("strata_http_received_bytes_total", "Bytes received.",
                                 {{"wire", listener_name_}})),
      sent_(registry.counter("strata_http_sent_bytes_total", "Bytes sent.",
                             {{"wire", listener_name_}})) {
  registry.gauge("strata_http_connections", "Connections open now.", {{"wire", listener_name_}},
                 [this] { return static_cast<double>(connections()); });
}

void TrafficRecorder::connection_opened() noexcept {
  open_.fetch_add(1, std::memory_order_relaxed);
  accepted_.add();
}

void TrafficRecorder::connection_closed() noexcept {
  open_.fetch_sub(1, std::memory_order_relaxed);
}

void TrafficRecorder::count(std::string_view operation, int status,
                            std::chrono::nanoseconds elapsed) {
  metrics::Counter* requests = nullptr;
  metrics::LatencyHistogram* latency = nullptr;
  {
    const MutexLock lock(mutex_);
    auto found = operations_.find(operation);
    if (found == operations_.end()) found = operations_.emplace(operation, Operation()).first;
    Operation& known = found->second;
    if (known.latency == nullptr) {
      known.latency = &registry_.latency(
          "strata_http_request_seconds", "Time from the request to the end of its answer.",
          {{"wire", listener_name_}, {"operation", std::string(operation)}});
    }
    metrics::Counter*& of_status = known.by_status[status];
    if (of_status == nullptr) {
      of_status = &registry_.counter("strata_http_requests_total",
                                     "Requests answered, by operation and status.",
                                     {{"wire", listener_name_},
                                      {"operation", std::string(operation)},
                                      {"status", std::to_string(status)}});
    }
    requests = of_status;
    latency = known.latency;
  }
  requests->add();
  latency->observe(elapsed);
}

void TrafficRecorder::exchange_done(const http::ExchangeRecord& record) noexcept {
  const std::string_view operation =
      record.summary.operation.empty() ? "Unknown" : record.summary.operation;
  received_.add(record.request_bytes);
  sent_.add(record.response_bytes);
  const std::string_view label = api_of(record.summary).metrics_label;
  count(label.empty() ? operation : label, record.status, record.elapsed);
  if (journal_ != nullptr) journal_->add(record);
  if (record.status >= 400) return log_failure(record, operation);
  if (log::enabled(level_)) log_request(level_, record, listener_name_, operation);
}

void TrafficRecorder::log_failure(const http::ExchangeRecord& record,
                                  std::string_view operation) const {
  const log::Level level = record.first_reason ? std::max(level_, log::Level::kInfo) : level_;
  if (!log::enabled(level)) return;
  const http::Summary& summary = record.summary;
  std::string code(summary.error.empty() ? http::status_text(record.status) : summary.error);
  std::erase(code, ' ');
  const log::Field error("error", code);
  if (summary.reason.empty()) return log_request(level, record, listener_name_, operation, error);
  log_request(level, record, listener_name_, operation, error,
              log::Field("reason", summary.reason));
}

void TrafficRecorder::connection_failed(std::string_view peer, std::string_view error,
                                        std::string_view reason) noexcept {
  std::optional<uint64_t> left_out;
  {
    const MutexLock lock(mutex_);
    left_out = failed_connections_[std::string(error)].take(std::chrono::steady_clock::now());
  }
  if (!left_out) return;
  log::info("connection.failed", {{"wire", listener_name_},
                                  {"peer", peer},
                                  {"error", error},
                                  {"reason", reason},
                                  {"left_out", *left_out}});
}

}  // namespace strata::gateway
