// `mc admin trace`: the journal's new S3 requests, as lines of JSON.
#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/api/minio_admin/call.h"
#include "objstore/api/minio_admin/server_calls.h"
#include "objstore/services/events/hub.h"

namespace strata::minio_admin {
namespace {

constexpr std::chrono::milliseconds kTracePeriod{200};
constexpr size_t kTracedAtOnce = 256;
constexpr int kS3TraceType = 4;

Json trace_entry(const gateway::JournalRecord& record, const std::string& host) {
  const std::string time =
      codec::format_iso8601(codec::Time(std::chrono::milliseconds(record.time_ms)));
  const int64_t elapsed_ns = record.elapsed_us * 1000;
  Json http;
  http["request"] = {{"time", time},
                     {"proto", "HTTP/1.1"},
                     {"method", record.method},
                     {"path", record.path},
                     {"client", record.peer}};
  http["request"]["headers"]["Host"].push_back(host);
  http["response"] = {{"time", time}, {"statuscode", record.status}};
  http["stats"] = {
      {"inputbytes", record.bytes_in}, {"outputbytes", record.bytes_out}, {"latency", elapsed_ns}};
  return {{"type", kS3TraceType}, {"nodename", host},    {"funcname", "s3." + record.operation},
          {"time", time},         {"path", record.path}, {"dur", elapsed_ns},
          {"http", http}};
}

class TraceStream final : public async::ByteSource {
 public:
  TraceStream(const ServerCall& call, std::unique_ptr<events::Listener> idle,
              uint64_t elapsed_ms_min)
      : journal_(call.server.journal),
        idle_(std::move(idle)),
        host_(call.endpoint),
        errors_only_(call.query.get("err") == "true"),
        elapsed_ms_min_(elapsed_ms_min),
        after_(journal_.last_id()) {}

  async::Task<Result<Bytes>> next() override {
    if (after_ == journal_.last_id()) {
      events::Listener& idle = *idle_;
      const Deadline end = Deadline::after(kTracePeriod);
      const Result<events::FeedBatch> waited = co_await idle.next(end);
      if (!waited.ok()) co_return Bytes();
    }
    const gateway::JournalPage page = journal_.after(after_, kTracedAtOnce);
    if (page.lost != 0) co_return Bytes();  // the client fell behind
    after_ = page.last_id;
    piece_ = " ";  // a client that has left is detected only by writing to it
    for (const gateway::JournalRecord& record : page.records) {
      if (is_traced(record)) piece_ += codec::dump_json(trace_entry(record, host_)) + '\n';
    }
    co_return as_bytes(piece_);
  }

 private:
  [[nodiscard]] bool is_traced(const gateway::JournalRecord& record) const {
    return record.api == "s3" && (!errors_only_ || record.status >= 400) &&
           static_cast<uint64_t>(record.elapsed_us / 1000) >= elapsed_ms_min_;
  }

  const gateway::Journal& journal_;
  // Hears no event. It bounds the number of streams, and ends them when the server stops.
  const std::unique_ptr<events::Listener> idle_;
  const std::string host_;
  const bool errors_only_;
  const uint64_t elapsed_ms_min_;
  uint64_t after_;
  std::string piece_;
};

}  // namespace

gateway::ResponseTask trace_requests(const ServerCall& call) {
  events::Hub* const hub = call.server.objects.events;
  if (hub == nullptr || call.query.get("s3") == "false") {
    co_return Error(Code::kUnsupported, "Strata traces only S3's calls here. See `strata trace`.");
  }
  uint64_t elapsed_ms_min = 0;
  const std::string_view threshold = call.query.get("threshold");
  // Go uses these units only below a millisecond.
  if (!threshold.empty() && !threshold.ends_with("ns") && !threshold.ends_with("\u00b5s")) {
    CO_TRY_ASSIGN(elapsed_ms_min, parse_duration_ms(threshold));
  }
  CO_TRY_ASSIGN(auto idle, hub->feed.listen("-", {}));  // no bucket has that name
  gateway::Response response = gateway::empty_response(200);
  response.head.headers.add("content-type", "text/event-stream");
  response.stream = std::make_unique<TraceStream>(call, std::move(idle), elapsed_ms_min);
  co_return std::move(response);
}

}  // namespace strata::minio_admin
