// The control API routes for the request journal (docs/reference/trace.md).
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "common/gateway/journal.h"
#include "common/gateway/lenient.h"
#include "common/gateway/router.h"

namespace strata::gateway {

// All filters must match. They are glob patterns, but for the status.
struct JournalQuery {
  using Filter = std::optional<std::string>;
  Filter api, operation, method, bucket, key, caller, error, rule, request_id;
  Filter status;  // as in 404 or "5xx"
  uint64_t after = 0;
  uint64_t limit = Journal::kRecordsMax;
  uint64_t at_least = 1;  // number of matches to wait for
  uint64_t wait_ms = 0;
  JSON_FIELDS(JournalQuery, lenient::text(api), lenient::text(operation), lenient::text(method),
              lenient::text(bucket), lenient::text(key), lenient::text(caller),
              lenient::text(status), lenient::text(error), lenient::text(rule),
              lenient::text(request_id), after, limit, at_least, wait_ms)
};

struct JournalMatches {
  std::vector<JournalRecord> requests;
  uint64_t count = 0;  // includes matches beyond the limit
  uint64_t lost = 0;
  uint64_t last_id = 0;  // pass as `after` to continue
  JSON_FIELDS(JournalMatches, requests, count, lost, last_id)
};

inline constexpr Route<Empty, JournalMatches> kListRequests{
    {"listRequests", "GET", "/v1/requests", "List the recent requests", Channel::kNetwork}};
inline constexpr Route<Empty, Empty> kClearRequests{
    {"clearRequests", "DELETE", "/v1/requests", "Forget the recent requests", Channel::kNetwork}};
inline constexpr Route<Empty, IgnoredParameters> kListIgnored{
    {"listIgnored", "GET", "/v1/requests/ignored", "List the parameters that had no effect",
     Channel::kNetwork}};
inline constexpr Route<JournalQuery, JournalMatches> kFindRequests{
    {"findRequests", "POST", "/v1/requests/find", "Filter the recent requests, or wait for some",
     Channel::kNetwork, 200, codec::UnknownMembers::kRefuse}};

// The arguments outlive the routes. Waiting requests return at once when `stopping` is set.
void add_journal_routes(Router& router, Journal& journal, async::BlockingPool& pool,
                        const std::atomic<bool>& stopping);

}  // namespace strata::gateway
