// Parses, validates, serializes and matches fault rules.
#include "common/gateway/faults/fault_rule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "common/auth/access/pattern.h"
#include "common/base/codec/text.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/gateway/faults/event_faults.h"
#include "common/gateway/faults/json_members.h"
#include "common/gateway/journal.h"

namespace strata::faults {
namespace {

constexpr uint64_t kStallUsMax = 600'000'000;

struct EffectRow {
  std::string_view name;
  std::string_view settings;      // the settings that the effect accepts
  std::string_view operations{};  // normalized names of those it applies to; empty: all
};
#define STRATA_OBJECT_LISTINGS                                                         \
  "listobjects,listobjectsv2,listobjectversions,storage.objects.list,getbucket(list*," \
  "listblobs,pathlist"
// In the order of Effect.
constexpr EffectRow kEffects[] = {
    {"error", "error status bytes"},
    {"delay", "delay p99"},
    {"stall", "delay bytes"},
    {"reset", "bytes"},
    {"cut", "bytes"},
    {"corrupt", "bytes"},
    {"error-in-200", "error status", "completemultipartupload,copyobject,uploadpartcopy"},
    {"partial", "error status"},
    {"short-page", "entries", STRATA_OBJECT_LISTINGS ",listparts,listmultipartuploads"},
    {"empty-page", "", STRATA_OBJECT_LISTINGS},
    {"lost-answer", "error status"},
    {"duplicate", ""},
    {"reorder", "delay"},
};
#undef STRATA_OBJECT_LISTINGS

constexpr std::pair<const char*, std::string FaultRule::*> kPatterns[] = {
    {"api", &FaultRule::api}, {"operation", &FaultRule::operation}, {"bucket", &FaultRule::bucket},
    {"key", &FaultRule::key}, {"caller", &FaultRule::caller},       {"region", &FaultRule::region}};

const EffectRow& row_of(Effect effect) {
  return kEffects[static_cast<size_t>(effect)];
}

bool pattern_takes(std::string_view pattern, std::string_view value) {
  return pattern.empty() || access::glob_matches(pattern, value);
}

// Removes and returns the first name of a comma-separated list.
std::string next_name(std::string_view& list) {
  const size_t end = std::min(list.find(','), list.size());
  std::string name = normalized_name(list.substr(0, end));
  list.remove_prefix(std::min(end + 1, list.size()));
  return name;
}

bool list_takes(std::string_view list, std::string_view name) {
  if (list.empty()) return true;
  while (!list.empty()) {
    if (access::glob_matches(next_name(list), name)) return true;
  }
  return false;
}

bool caller_matches(std::string_view pattern, const gateway::Request& request) {
  if (pattern.empty()) return true;
  if (request.caller.is_anonymous()) return access::glob_matches(pattern, "anonymous");
  const access::Principal& who = *request.caller.principal;
  const std::string_view names[] = {who.arn, who.role_arn, who.username, who.account,
                                    gateway::claimed_access_key(request.head)};
  return std::ranges::any_of(names, [pattern](std::string_view name) {
    return !name.empty() && access::glob_matches(pattern, name);
  });
}

// The third part of a signature's "KEY/DATE/REGION/SERVICE/aws4_request".
std::string signed_region(const http::RequestHead& head) {
  const std::string_view header = head.headers.get("authorization");
  const std::string text =
      header.empty() ? codec::uri_decode(head.query).value_or("") : std::string(header);
  const std::string_view scope = std::string_view(text).substr(0, text.find("/aws4_request"));
  if (scope.size() == text.size()) return {};
  const std::string_view rest = scope.substr(0, scope.rfind('/'));
  return std::string(rest.substr(rest.rfind('/') + 1));
}

Result<Effect> read_effect(const nlohmann::json& given) {
  TRY_ASSIGN(const std::optional<std::string> name, text_member(given, "effect"));
  std::string wanted = ascii_lower(name.value_or("error"));
  std::ranges::replace(wanted, '_', '-');
  std::vector<std::string_view> names;
  for (const EffectRow& row : kEffects) {
    if (row.name == wanted) return static_cast<Effect>(names.size());
    names.push_back(row.name);
  }
  return bad_setting(fmt::format("there is no effect '{}'; there are {}", escape_text(wanted),
                                 fmt::join(names, ", ")));
}

Result<std::optional<NamedError>> read_error(const nlohmann::json& given, const KeepCode& keep) {
  TRY_ASSIGN(const std::optional<std::string> code, text_member(given, "error"));
  const bool numeric = code && parse_u64(*code);
  if (numeric && given.contains("status")) return bad_setting("the status is given twice");
  TRY_ASSIGN(const auto status, count_member(given, numeric ? "error" : "status", 400, 599));
  if (!code && !status) return std::optional<NamedError>();
  NamedError error{{}, static_cast<int>(status.value_or(0))};
  if (!code || numeric) return std::optional(error);
  error.code = known_code(*code);
  if (!error.code.empty()) return std::optional(error);
  if (!status) {
    return bad_setting(fmt::format(
        "the error '{}' is not known: give its status too, or use throttle, unavailable, internal, "
        "timeout, denied, expired, not-found, conflict, precondition or invalid",
        escape_text(*code)));
  }
  TRY_ASSIGN(error.code, keep(*code));
  return std::optional(error);
}

Status read_settings(const nlohmann::json& given, const KeepCode& keep, FaultRule& rule) {
  const EffectRow& row = row_of(rule.effect);
  for (const char* name : {"error", "status", "delay", "p99", "bytes", "entries"}) {
    const bool there = given.contains(name) && !given[name].is_null();
    if (!there || row.settings.find(name) != std::string_view::npos) continue;
    return bad_setting(fmt::format("the effect {} takes no '{}'", row.name, name));
  }
  TRY_ASSIGN(rule.error, read_error(given, keep));
  const bool errs = row.settings.starts_with("error") && rule.effect != Effect::kLostResponse;
  if (errs && !rule.error) {
    rule.error = NamedError{rule.effect == Effect::kError ? "unavailable" : "internal"};
  }
  const uint64_t us_max = rule.effect == Effect::kStall ? kStallUsMax : kLatencyUsMax;
  TRY_ASSIGN(const auto median, time_member(given, "delay", us_max));
  TRY_ASSIGN(const auto p99, time_member(given, "p99", us_max));
  if (rule.effect == Effect::kDelay && !median) return bad_setting("a delay needs 'delay'");
  if (p99 && *p99 < *median) return bad_setting("'p99' is not below 'delay'");
  rule.delay = {median.value_or(0), p99.value_or(0)};
  TRY_ASSIGN(rule.bytes, size_member(given, "bytes"));
  if (rule.effect == Effect::kCut && rule.bytes == 0U) {
    return bad_setting("a body is cut after at least 1 byte; lost-answer sends none");
  }
  TRY_ASSIGN(const auto entries, count_member(given, "entries", 1, 5000));
  rule.entries = entries.value_or(1);
  return {};
}

Status read_odds(const nlohmann::json& given, FaultRule& rule) {
  TRY_ASSIGN(const std::optional<std::string> text, text_member(given, "probability"));
  const bool some_keys = rule.effect == Effect::kPartial && rule.key.empty();
  const Result<double> share = parse_fraction(text.value_or(some_keys ? "0.5" : "1"));
  if (!share.ok() || *share > 1) return bad_setting("'probability' is from 0 to 1, or as in 5%");
  TRY_ASSIGN(const auto seed, count_member(given, "seed", 0, UINT64_MAX));
  TRY_ASSIGN(const auto after, count_member(given, "after", 0, UINT64_MAX));
  TRY_ASSIGN(const auto times, count_member(given, "times", 1, UINT64_MAX));
  rule.odds = {static_cast<uint32_t>(std::llround(*share * 1e6)), seed.value_or(1),
               after.value_or(0), times.value_or(0)};
  return {};
}

// Rejects rules that can never match: a typo must not let a test pass without its fault.
Status check_reach(const FaultRule& rule, const std::vector<ApiNames>& apis) {
  std::vector<std::string_view> known;
  known.reserve(apis.size());
  for (const ApiNames& one : apis) known.push_back(one.api);
  for (std::string_view list = rule.api; !list.empty();) {
    const std::string name = next_name(list);
    const auto meant = [&name](std::string_view api) { return access::glob_matches(name, api); };
    if (std::ranges::any_of(known, meant)) continue;
    return bad_setting(fmt::format("there is no API '{}'; there are {}", escape_text(name),
                                   fmt::join(known, ", ")));
  }
  for (std::string_view list = rule.operation.empty() ? "*" : std::string_view(rule.operation);
       !list.empty();) {
    const std::string pattern = next_name(list);
    bool exists = false;
    bool fits = false;
    for (const ApiNames& one : apis) {
      if (!list_takes(rule.api, one.api)) continue;
      for (const std::string_view operation : one.operations) {
        const std::string name = normalized_name(operation);
        if (!access::glob_matches(pattern, name)) continue;
        exists = true;
        fits = fits || effect_fits(rule.effect, one.api, name);
      }
    }
    if (fits) continue;
    return bad_setting(
        exists
            ? fmt::format("the effect {} does not fit these operations", row_of(rule.effect).name)
            : fmt::format("there is no operation '{}' in {}; `strata fault operations` lists them",
                          escape_text(pattern),
                          rule.api.empty() ? "any API" : escape_text(rule.api)));
  }
  return {};
}

// A rule applies to events only if it says so; a delay for all APIs does not.
Result<bool> settle_events(FaultRule& rule) {
  const bool only_events = rule.effect == Effect::kDuplicate || rule.effect == Effect::kReorder;
  const bool named = normalized_name(rule.api) == kEventsApi;
  if (!only_events && !named) return false;
  if (!only_events && rule.effect != Effect::kDelay) {
    return bad_setting("the effects for events are duplicate, delay and reorder");
  }
  if (!(named || rule.api.empty()) || !(rule.operation + rule.caller + rule.region).empty()) {
    return bad_setting("a rule about events has the API 'events', and chooses by bucket and key");
  }
  rule.api = kEventsApi;
  return true;
}

}  // namespace

Result<FaultRule> parse_rule(const nlohmann::json& given, const std::vector<ApiNames>& apis,
                             const KeepCode& keep) {
  TRY(check_members(
      given, "a rule",
      {"effect", "api", "operation", "bucket", "key", "caller", "region", "error", "status",
       "delay", "p99", "bytes", "entries", "probability", "seed", "after", "times"}));
  FaultRule rule;
  for (const auto& [name, member] : kPatterns) {
    TRY_ASSIGN(const std::optional<std::string> pattern, text_member(given, name));
    rule.*member = pattern.value_or("");
  }
  TRY_ASSIGN(rule.effect, read_effect(given));
  TRY(read_odds(given, rule));
  TRY_ASSIGN(const bool of_events, settle_events(rule));
  if (!of_events) TRY(check_reach(rule, apis));
  TRY(read_settings(given, keep, rule));
  return rule;
}

nlohmann::json rule_json(const FaultRule& rule) {
  nlohmann::json out = {{"effect", row_of(rule.effect).name}};
  for (const auto& [name, member] : kPatterns) {
    if (!(rule.*member).empty()) out[name] = rule.*member;
  }
  if (rule.error && !rule.error->code.empty()) out["error"] = rule.error->code;
  if (rule.error && rule.error->status != 0) out["status"] = rule.error->status;
  if (rule.delay.median_us != 0) out["delay"] = static_cast<double>(rule.delay.median_us) / 1000;
  if (rule.delay.p99_us != 0) out["p99"] = static_cast<double>(rule.delay.p99_us) / 1000;
  if (rule.bytes) out["bytes"] = *rule.bytes;
  if (rule.effect == Effect::kShortPage) out["entries"] = rule.entries;
  const FaultOdds usual;
  if (rule.odds.per_million != usual.per_million || rule.effect == Effect::kPartial) {
    out["probability"] = rule.odds.per_million / 1e6;
  }
  if (rule.odds.seed != usual.seed) out["seed"] = rule.odds.seed;
  if (rule.odds.after != usual.after) out["after"] = rule.odds.after;
  if (rule.odds.times != usual.times) out["times"] = rule.odds.times;
  return out;
}

bool rule_matches(const FaultRule& rule, const CallInfo& call, std::string_view key) {
  const std::string_view api = call.request.summary.api;
  return list_takes(rule.api, api) && list_takes(rule.operation, call.operation) &&
         effect_fits(rule.effect, api, call.operation) && pattern_takes(rule.bucket, call.bucket) &&
         pattern_takes(rule.key, key) && caller_matches(rule.caller, call.request) &&
         (rule.region.empty() || pattern_takes(rule.region, signed_region(call.request.head)));
}

bool effect_fits(Effect effect, std::string_view api, std::string_view name) {
  if (effect != Effect::kPartial) return list_takes(row_of(effect).operations, name);
  return name == "deleteobjects" || api == "gcs" || api == "azure" || api == "gce";
}

}  // namespace strata::faults
