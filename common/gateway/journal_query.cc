// Parses journal filters, matches records and serializes them.
#include "common/gateway/journal_query.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/auth/access/pattern.h"
#include "common/base/codec/json.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

constexpr size_t kJournalPage = 128;
constexpr size_t kGlobBytesMax = 2048;

template <auto Member>
std::string_view record_text(const JournalRecord& record) {
  return record.*Member;
}

struct TextFilter {
  std::string_view name;
  std::string_view (*of)(const JournalRecord&);
  std::string_view (*or_of)(const JournalRecord&) = nullptr;
};
constexpr TextFilter kTextFilters[] = {
    {"api", record_text<&JournalRecord::api>},
    {"operation", record_text<&JournalRecord::operation>},
    {"method", record_text<&JournalRecord::method>},
    {"bucket", record_text<&JournalRecord::bucket>},
    {"key", record_text<&JournalRecord::key>},
    {"caller", record_text<&JournalRecord::caller>, record_text<&JournalRecord::access_key>},
    {"error", record_text<&JournalRecord::error>},
    {"rule", record_text<&JournalRecord::rule>},
    {"request_id", record_text<&JournalRecord::request_id>},
};

constexpr std::pair<std::string_view, uint64_t JournalQuery::*> kQueryNumbers[] = {
    {"after", &JournalQuery::after},
    {"limit", &JournalQuery::limit},
    {"at_least", &JournalQuery::at_least},
    {"wait_ms", &JournalQuery::wait_ms}};

Error bad_filter(std::string why) {
  return {Code::kInvalidArgument, std::move(why)};
}

// A number stands for its digits: ids of rules and statuses are given either way.
std::optional<std::string> filter_text(const nlohmann::json& value) {
  if (value.is_number_unsigned()) return value.dump();
  if (!value.is_string()) return std::nullopt;
  return value.get<std::string>();
}

Status read_status_filter(const nlohmann::json& value, JournalQuery& into) {
  const std::string text = ascii_lower(filter_text(value).value_or(""));
  const bool family = text.size() == 3 && text.ends_with("xx");
  const std::optional<uint64_t> number = parse_u64(family ? text.substr(0, 1) + "00" : text);
  if (!number || *number > 599 || (*number < 100 && (family || *number != 0))) {
    return bad_filter("'status' must be a status such as 404, a family such as \"5xx\", or 0");
  }
  into.status_min = static_cast<int>(*number);
  into.status_max = into.status_min + (family ? 99 : 0);
  return {};
}

Status read_query_member(const std::string& name, const nlohmann::json& value, JournalQuery& into) {
  if (name == "status") return value.is_null() ? Status() : read_status_filter(value, into);
  for (const TextFilter& filter : kTextFilters) {
    if (filter.name != name) continue;
    if (value.is_null()) return {};
    std::optional<std::string> glob = filter_text(value);
    if (!glob || glob->size() > kGlobBytesMax) {
      return bad_filter(
          fmt::format("'{}' must be a text of at most {} bytes", name, kGlobBytesMax));
    }
    into.patterns.push_back({filter.of, filter.or_of, std::move(*glob)});
    return {};
  }
  for (const auto& [known, member] : kQueryNumbers) {
    if (known != name) continue;
    if (value.is_null()) return {};
    if (!value.is_number_unsigned()) {
      return bad_filter(fmt::format("'{}' must be a whole number that is not negative", name));
    }
    into.*member = value.get<uint64_t>();
    return {};
  }
  return bad_filter(
      fmt::format("'{}' is none of api, operation, method, bucket, key, caller, status, error, "
                  "rule, request_id, after, limit, at_least, wait_ms",
                  name.substr(0, 64)));
}

std::string record_json(const JournalRecord& record) {
  nlohmann::json out;
  out["id"] = record.id;
  out["time_ms"] = record.time_ms;
  for (const TextFilter& filter : kTextFilters) out[std::string(filter.name)] = filter.of(record);
  out["access_key"] = record.access_key;
  out["peer"] = record.peer;
  out["path"] = record.path;
  out["status"] = record.status;
  out["bytes_in"] = record.bytes_in;
  out["bytes_out"] = record.bytes_out;
  out["elapsed_us"] = record.elapsed_us;
  out["held_us"] = record.held_us;
  return codec::dump_json(out);
}

}  // namespace

Result<JournalQuery> JournalQuery::parse(std::string_view body) {
  JournalQuery query;
  if (trim(body).empty()) return query;
  TRY_ASSIGN(const nlohmann::json filters, codec::parse_json(body, codec::kJsonRequestBytesMax));
  if (!filters.is_object()) return bad_filter("the filters must be a JSON object");
  query.at_least = 1;
  for (const auto& [name, value] : filters.items()) TRY(read_query_member(name, value, query));
  if (query.wait_ms > kJournalWaitMsMax) {
    return bad_filter(fmt::format("'wait_ms' is at most {}", kJournalWaitMsMax));
  }
  return query;
}

bool JournalQuery::matches(const JournalRecord& record) const {
  if (record.status < status_min || record.status > status_max) return false;
  return std::ranges::all_of(patterns, [&](const Pattern& pattern) {
    // "*" matches only a non-empty field, and "" only an empty one.
    const auto fits = [&](std::string_view text) {
      return text.empty() ? pattern.glob.empty() : access::glob_matches(pattern.glob, text);
    };
    return fits(pattern.of(record)) ||
           (pattern.or_of != nullptr && !pattern.glob.empty() && fits(pattern.or_of(record)));
  });
}

JournalMatches find_in(const Journal& journal, const JournalQuery& query) {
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
      if (!query.matches(record) || ++finds.count > query.limit) continue;
      if (!finds.records.empty()) finds.records += ',';
      finds.records += record_json(record);
      last_returned = record.id;
    }
  }
  if (query.limit > 0 && finds.count > query.limit) finds.last_id = last_returned;
  return finds;
}

std::string JournalMatches::to_json() const {
  return fmt::format(R"({{"requests":[{}],"count":{},"last_id":{},"lost":{}}})", records, count,
                     last_id, lost);
}

}  // namespace strata::gateway
