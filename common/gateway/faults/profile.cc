// Parses a performance profile from JSON.
#include "common/gateway/faults/profile.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/gateway/faults/json_members.h"

namespace strata::faults {
namespace {

using Operations = std::vector<std::string>;

constexpr size_t kLimitsMax = 16;
constexpr std::string_view kScopeNames[] = {"account", "bucket", "prefix", "object"};

Result<std::string> kind_or_operation(std::string_view given, const Operations& operations) {
  std::string name = normalized_name(given);
  if (std::ranges::find(kCallKindNames, name) != kCallKindNames.end() ||
      std::ranges::find(operations, name) != operations.end()) {
    return name;
  }
  return bad_setting(fmt::format("'{}' is no operation of an object API, and none of {}",
                                 escape_text(given), fmt::join(kCallKindNames, ", ")));
}

Result<LatencySettings> read_latency(const nlohmann::json& given) {
  TRY(check_members(given, "a time to first byte", {"median", "p99"}));
  TRY_ASSIGN(const auto median, time_member(given, "median", kLatencyUsMax));
  TRY_ASSIGN(const auto p99, time_member(given, "p99", kLatencyUsMax));
  if (!median || p99.value_or(*median) < *median) {
    return bad_setting("a time to first byte has a 'median', and a 'p99' that is not below it");
  }
  return LatencySettings{*median, p99.value_or(0)};
}

Result<RateLimit> read_limit(const nlohmann::json& given, const Operations& operations) {
  TRY(check_members(given, "a limit", {"per", "of", "rate", "burst"}));
  RateLimit limit;
  TRY_ASSIGN(const std::optional<std::string> per, text_member(given, "per"));
  const auto* const scope = std::ranges::find(kScopeNames, per.value_or(""));
  if (scope == std::end(kScopeNames)) {
    return bad_setting(fmt::format("a limit's 'per' is one of {}", fmt::join(kScopeNames, ", ")));
  }
  limit.per = static_cast<RateLimit::Scope>(scope - kScopeNames);
  for (const nlohmann::json& one : given.value("of", nlohmann::json::array())) {
    if (!one.is_string()) return bad_setting("a limit's 'of' is a list of names");
    TRY_ASSIGN(limit.of.emplace_back(), kind_or_operation(one.get<std::string>(), operations));
  }
  TRY_ASSIGN(const std::optional<std::string> text, text_member(given, "rate"));
  const Result<double> rate = parse_number(text.value_or(""));
  if (!rate.ok() || *rate < 0.001 || *rate > 1e7) {
    return bad_setting("a limit's 'rate' is from 0.001 to 10000000 requests a second");
  }
  limit.interval = Duration(static_cast<int64_t>(1e9 / *rate));
  TRY_ASSIGN(const auto burst, count_member(given, "burst", 1, 1'000'000));
  limit.burst = burst.value_or(std::max<uint64_t>(1, static_cast<uint64_t>(*rate / 5)));
  return limit;
}

}  // namespace

bool RateLimit::counts(const CallInfo& call) const {
  const std::string_view kind = kCallKindNames.at(static_cast<size_t>(call.kind));
  return of.empty() || std::ranges::any_of(of, [&](const std::string& name) {
           return name == kind || name == call.operation;
         });
}

LatencySettings Profile::first_byte_of(std::string_view operation, CallKind kind) const {
  for (const std::string_view one :
       {operation, kCallKindNames.at(static_cast<size_t>(kind)), std::string_view("*")}) {
    if (const auto found = first_byte.find(one); found != first_byte.end()) return found->second;
  }
  return {};
}

Result<Profile> parse_profile(std::string name, const nlohmann::json& given,
                              const Operations& operations) {
  TRY(check_members(
      given, "a profile",
      {"first_byte_ms", "upload_per_second", "download_per_second", "limits", "sources"}));
  Profile profile{std::move(name), codec::dump_json(given)};
  const nlohmann::json times = given.value("first_byte_ms", nlohmann::json::object());
  if (!times.is_object()) return bad_setting("'first_byte_ms' is a JSON object");
  for (const auto& member : times.items()) {
    std::string of = member.key();
    if (of != "*") {
      TRY_ASSIGN(of, kind_or_operation(member.key(), operations));
    }
    TRY_ASSIGN(const LatencySettings latency, read_latency(member.value()));
    profile.first_byte[of] = latency;
  }
  TRY_ASSIGN(const auto upload, size_member(given, "upload_per_second"));
  TRY_ASSIGN(const auto download, size_member(given, "download_per_second"));
  if (std::min(upload.value_or(kKiB), download.value_or(kKiB)) < kKiB) {
    return bad_setting("a stream has at least 1K a second");
  }
  profile.upload_bytes_per_second = upload.value_or(0);
  profile.download_bytes_per_second = download.value_or(0);
  const nlohmann::json limits = given.value("limits", nlohmann::json::array());
  if (!limits.is_array() || limits.size() > kLimitsMax) {
    return bad_setting(fmt::format("'limits' is a list of at most {}", kLimitsMax));
  }
  for (const nlohmann::json& one : limits) {
    TRY_ASSIGN(RateLimit limit, read_limit(one, operations));
    profile.limits.push_back(std::move(limit));
  }
  return profile;
}

}  // namespace strata::faults
