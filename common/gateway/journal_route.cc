// Handles /v1/requests, including long polls.
#include "common/gateway/journal_route.h"

#include <memory>

#include "common/gateway/journal_query.h"

namespace strata::gateway {
namespace {

// Waiters poll, so that recording a request never has to wake anyone.
constexpr std::chrono::milliseconds kWaiterStep{10};
// Each holds a connection, of which the control socket has 256.
constexpr size_t kWaitersMax = 128;

class JournalRoute {
 public:
  JournalRoute(Journal& journal, async::BlockingPool& pool, const std::atomic<bool>& stopping)
      : journal_(journal), pool_(pool), stopping_(stopping) {}

  async::Task<ControlResponse> handle(std::string method, std::string path, std::string body) {
    const bool is_find = path == std::string(kRequestsPath) + "/find";
    if (!is_find && path != kRequestsPath) {
      co_return control_error(Error(Code::kNotFound, "the journal has no " + path));
    }
    if (!is_find && method == "DELETE") {
      auto forget = [this] {
        journal_.clear();
        return ControlResponse{200, "{}"};
      };
      ControlResponse forgotten = co_await pool_.run(std::move(forget));
      co_return std::move(forgotten);
    }
    if (method != (is_find ? "POST" : "GET")) {
      const char* const takes = is_find ? " takes POST" : " takes GET and DELETE";
      co_return control_error(Error(Code::kUnsupported, path + takes));
    }
    if (!is_find) body.clear();
    const Result<JournalQuery> query = JournalQuery::parse(body);
    if (!query.ok()) co_return control_error(query.error());
    if (query->wait_ms > 0) {
      Status waited = Error(Code::kBusy, "too many wait for requests already: try again later");
      if (waiters_.fetch_add(1) < kWaitersMax) waited = co_await wait(*query);
      waiters_.fetch_sub(1);
      if (!waited.ok()) co_return control_error(waited.error());
    }
    auto run_query = [this, &query] {
      journal_.settle();
      return ControlResponse{200, find_in(journal_, *query).to_json()};
    };
    ControlResponse found = co_await pool_.run(std::move(run_query));
    co_return std::move(found);
  }

 private:
  // Waits for enough matches or the timeout. Examines each record once, and only counts.
  async::Task<Status> wait(JournalQuery query) {
    const Deadline end = Deadline::after(std::chrono::milliseconds(query.wait_ms));
    query.limit = 0;
    for (uint64_t seen = 0;;) {
      if (journal_.last_id() > query.after) {
        auto count = [this, &query] { return find_in(journal_, query); };
        const JournalMatches finds = co_await pool_.run(std::move(count));
        seen += finds.count;
        query.after = finds.last_id;
      }
      if (seen >= query.at_least || end.passed(std::chrono::steady_clock::now())) break;
      if (stopping_.load(std::memory_order_acquire)) {
        co_return Error(Code::kClosed, "the server is stopping");
      }
      co_await async::sleep_until(end.earlier(Deadline::after(kWaiterStep)));
    }
    co_return Status();
  }

  Journal& journal_;
  async::BlockingPool& pool_;
  const std::atomic<bool>& stopping_;
  std::atomic<size_t> waiters_{0};
};

}  // namespace

AsyncControlRoute journal_route(Journal& journal, async::BlockingPool& pool,
                                const std::atomic<bool>& stopping) {
  return [route = std::make_shared<JournalRoute>(journal, pool, stopping)](
             std::string method, std::string path, std::string body) {
    return route->handle(std::move(method), std::move(path), std::move(body));
  };
}

}  // namespace strata::gateway
