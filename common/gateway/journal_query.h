// Filters over the request journal, and the JSON of their results (docs/reference/trace.md).
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/gateway/journal.h"

namespace strata::gateway {

inline constexpr uint64_t kJournalWaitMsMax = 300'000;

struct JournalQuery {
  struct Pattern {
    std::string_view (*of)(const JournalRecord& record) = nullptr;
    std::string_view (*or_of)(const JournalRecord& record) = nullptr;  // may be null
    std::string glob;
  };
  std::vector<Pattern> patterns;  // all must match
  int status_min = 0;
  int status_max = 999;
  uint64_t after = 0;
  uint64_t limit = Journal::kRecordsMax;
  uint64_t at_least = 0;  // number of matches to wait for
  uint64_t wait_ms = 0;

  // kInvalidArgument says what is wrong. An empty body asks for all.
  [[nodiscard]] static Result<JournalQuery> parse(std::string_view body);
  [[nodiscard]] bool matches(const JournalRecord& record) const;
};

struct JournalMatches {
  std::string records;  // comma-separated JSON objects
  uint64_t count = 0;   // includes matches beyond the limit
  uint64_t lost = 0;
  uint64_t last_id = 0;  // pass as `after` to continue

  [[nodiscard]] std::string to_json() const;
};

// Searches the current records. Locks the journal for only one page at a time.
[[nodiscard]] JournalMatches find_in(const Journal& journal, const JournalQuery& query);

}  // namespace strata::gateway
