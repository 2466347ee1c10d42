// Handles /v1/requests: filters the journal's records, and waits for matches.
#include "common/gateway/journal_route.h"

#include <fmt/format.h>
#include <algorithm>
#include <memory>
#include "common/auth/access/pattern.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

// Waiters poll, so that recording a request never has to wake anyone.
constexpr std::chrono::milliseconds kWaiterStep{10};
// Each holds a connection, of which the control socket has 256.
constexpr size_t kWaitersMax = 128;
constexpr uint64_t kJournalWaitMsMax = 300'000;
constexpr size_t kJournalPage = 128;
constexpr size_t kGlobBytesMax = 2048;

// Checks the query, and turns its status into a pattern like the other filters.
Status normalize_query(JournalQuery& query) {
  for (const auto* glob : {&query.api, &query.operation, &query.method, &query.bucket, &query.key,
                           &query.caller, &query.error, &query.rule, &query.request_id}) {
    if (glob->value_or("").size() <= kGlobBytesMax) continue;
    return Error(Code::kInvalidArgument,
                 fmt::format("a filter has at most {} bytes", kGlobBytesMax));
  }
  if (query.wait_ms > kJournalWaitMsMax) {
    return Error(Code::kInvalidArgument, fmt::format("'wait_ms' is at most {}", kJournalWaitMsMax));
  }
  if (!query.status) return {};
  const std::string text = ascii_lower(*query.status);
  const bool family = text.size() == 3 && text.ends_with("xx");
  const std::optional<uint64_t> number = parse_u64(family ? text.substr(0, 1) + "00" : text);
  if (!number || *number > 599 || (*number < 100 && (family || *number != 0))) {
    return Error(Code::kInvalidArgument,
                 "'status' must be a status such as 404, a family such as \"5xx\", or 0");
  }
  query.status = family ? text.substr(0, 1) + "*" : std::to_string(*number);
  return {};
}

// The caller as `strata trace` shows it ("root", "user/alice", "nobody"), or as a fault rule names
// it.
bool is_short_name_of_caller(std::string_view name, std::string_view arn) {
  if (arn.empty()) return name == "nobody" || name == "anonymous";
  const size_t colon = arn.rfind(':');
  const std::string_view end = arn.substr(colon + 1);
  const std::string_view front = arn.substr(0, colon);
  return access::glob_matches(name, end) || name == end.substr(end.rfind('/') + 1) ||
         name == front.substr(front.rfind(':') + 1);
}

bool query_matches(const JournalQuery& query, const JournalRecord& record) {
  // "*" matches only a non-empty field, and "" only an empty one.
  const auto fits = [](const JournalQuery::Filter& glob, std::string_view text) {
    return !glob || (text.empty() ? glob->empty() : access::glob_matches(*glob, text));
  };
  return fits(query.api, record.api) && fits(query.operation, record.operation) &&
         fits(query.method, record.method) && fits(query.bucket, record.bucket) &&
         fits(query.key, record.key) &&
         (fits(query.error, record.error) ||
          ascii_iequals(query.error.value_or(""), record.error)) &&
         fits(query.rule, record.rule) && fits(query.request_id, record.request_id) &&
         fits(query.status, std::to_string(record.status)) &&
         (fits(query.caller, record.caller) ||
          (query.caller && !query.caller->empty() &&
           is_short_name_of_caller(*query.caller, record.caller)) ||
          (!record.access_key.empty() && fits(query.caller, record.access_key)));
}

// Appends the matches to `records` as JSON, one by one: a tree of all would take tens of megabytes.
// Locks the journal for only one page at a time.
JournalMatches find_in(const Journal& journal, const JournalQuery& query, std::string& records) {
  JournalMatches finds;
  const uint64_t newest = journal.last_id();
  uint64_t last_returned = 0;
  finds.last_id = std::min(query.after, newest);
  while (finds.last_id < newest) {
    const JournalPage page = journal.after(finds.last_id, kJournalPage);
    finds.last_id = page.last_id;
    // Losses beyond the last returned record are reported when the client continues from it.
    if (query.limit == 0 || finds.count <= query.limit) finds.lost += page.lost;
    for (const JournalRecord& record : page.records) {
      if (!query_matches(query, record) || ++finds.count > query.limit) continue;
      if (!records.empty()) records += ',';
      records += codec::encode_json(record);
      last_returned = record.id;
    }
  }
  if (query.limit > 0 && finds.count > query.limit) finds.last_id = last_returned;
  return finds;
}

EncodedResponse encode_matches(const Journal& journal, const JournalQuery& query) {
  journal.settle();
  std::string records;
  const JournalMatches finds = find_in(journal, query, records);
  return {fmt::format(R"({{"requests":[{}],"count":{},"last_id":{},"lost":{}}})", records,
                      finds.count, finds.last_id, finds.lost)};
}

class JournalRoute {
 public:
  JournalRoute(Journal& journal, async::BlockingPool& pool, const std::atomic<bool>& stopping)
      : journal_(journal), pool_(pool), stopping_(stopping) {}

  async::Task<Result<EncodedResponse>> find(JournalQuery query) {
    CO_TRY(normalize_query(query));
    if (query.wait_ms > 0) {
      Status waited = Error(Code::kBusy, "too many wait for requests already: try again later");
      if (waiters_.fetch_add(1) < kWaitersMax) waited = co_await wait(query);
      waiters_.fetch_sub(1);
      CO_TRY(waited);
    }
    auto run_query = [this, &query] { return encode_matches(journal_, query); };
    EncodedResponse found = co_await pool_.run(std::move(run_query));
    co_return std::move(found);
  }

 private:
  // Waits for enough matches or the timeout. Examines each record once, and only counts.
  async::Task<Status> wait(JournalQuery query) {
    const Deadline end = Deadline::after(std::chrono::milliseconds(query.wait_ms));
    query.limit = 0;
    std::string none;
    for (uint64_t seen = 0;;) {
      if (journal_.last_id() > query.after) {
        auto count = [&] { return find_in(journal_, query, none); };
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

void add_journal_routes(Router& router, Journal& journal, async::BlockingPool& pool,
                        const std::atomic<bool>& stopping) {
  router.add(kListRequests, [&journal] { return encode_matches(journal, {}); });
  router.add(kClearRequests, [&journal] {
    journal.clear();
    return Empty();
  });
  router.add(kListIgnored, [&journal] {
    journal.settle();
    return journal.ignored().all();
  });
  const auto route = std::make_shared<JournalRoute>(journal, pool, stopping);
  router.add_waiting(kFindRequests, std::bind_front(&JournalRoute::find, route));
}

}  // namespace strata::gateway
