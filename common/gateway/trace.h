// Follows a server's request journal, for `strata trace`.
//
// Thread rule: blocks its caller.
#pragma once

#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "common/base/result.h"

namespace strata::gateway {

struct TraceOptions {
  std::map<std::string, std::string> filters;  // by the names of the journal's route
  std::optional<uint64_t> after;               // absent: from now, or all stored records
  bool kept = false;                           // stored records only; do not wait
  uint64_t count = 0;                          // stop after this many; 0: no limit
  std::optional<uint64_t> timeout_ms;
};

struct TraceCallbacks {
  // Posts the body to /v1/requests/find.
  std::function<Result<nlohmann::json>(const std::string& body)> find;
  std::function<void(const nlohmann::json& record)> show;
  std::function<void(const std::string& line)> note;
};

// kTimeout if it ends before `count` requests were shown.
[[nodiscard]] Status follow_journal(const TraceOptions& options, const TraceCallbacks& callbacks);

// Formats a record as one line of text, including the newline.
[[nodiscard]] std::string trace_line(const nlohmann::json& record);

}  // namespace strata::gateway
