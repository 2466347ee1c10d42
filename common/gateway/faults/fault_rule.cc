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
#include "common/base/strings.h"
#include "common/gateway/faults/event_faults.h"
#include "common/gateway/faults/name_patterns.h"
#include "common/gateway/journal.h"

namespace strata::faults {
namespace {

constexpr uint64_t kStallUsMax = 600'000'000;
constexpr size_t kPatternBytesMax = 1024;

struct EffectRow {
  std::string_view name;
  std::string_view settings;  // the settings that the effect accepts
  uint8_t needs = 0;          // the gateway::SpecialFault that an operation must have
};
// In the order of Effect.
constexpr EffectRow kEffects[] = {
    {"error", "error status bytes"},
    {"delay", "delay p99"},
    {"stall", "delay bytes"},
    {"reset", "bytes"},
    {"cut", "bytes"},
    {"corrupt", "bytes"},
    {"error-in-200", "error status", gateway::kErrorIn200},
    {"partial", "error status", gateway::kKeyErrors},
    {"short-page", "entries", gateway::kShortPage},
    {"empty-page", "", gateway::kEmptyPage},
    {"lost-answer", "error status"},
    {"duplicate", ""},
    {"reorder", "delay"},
};

const EffectRow& row_of(Effect effect) {
  return kEffects[static_cast<size_t>(effect)];
}

bool effect_fits(const EffectRow& effect, const gateway::Api& api,
                 gateway::OperationTraits traits) {
  if (api.has_batches) traits = traits.with(gateway::kKeyErrors);
  return (traits.special_faults & effect.needs) == effect.needs;
}

// The name of a queue, topic or disk may have capitals.
bool resource_matches(std::string_view pattern, const gateway::Api& api, std::string_view name) {
  if (api.has_buckets) return bucket_matches(pattern, name);
  return pattern.empty() || access::glob_matches(pattern, name);
}

// Removes and returns the first name of a comma-separated list.
std::string next_name(std::string_view& list) {
  return normalized_name(take_until(list, ','));
}

bool name_takes(std::string_view pattern, std::string_view name, bool idempotent) {
  return pattern == kNonIdempotent ? !idempotent : access::glob_matches(pattern, name);
}

bool list_takes(std::string_view list, std::string_view name, bool idempotent = true) {
  if (list.empty()) return true;
  while (!list.empty()) {
    if (name_takes(next_name(list), name, idempotent)) return true;
  }
  return false;
}

bool caller_matches(std::string_view pattern, const gateway::Request& request) {
  if (pattern.empty()) return true;
  if (request.caller.is_anonymous()) {
    return pattern == "nobody" || access::glob_matches(pattern, "anonymous");
  }
  const access::Principal& who = *request.caller.principal;
  if (arn_matches(pattern, who.arn) || arn_matches(pattern, who.role_arn)) return true;
  const std::string_view names[] = {who.username, who.account,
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

Result<std::optional<NamedError>> read_error(const RuleSpec& given, const KeepCode& keep) {
  const std::string& code = given.error;
  const std::optional<uint64_t> numeric = parse_u64(code);
  if (numeric && given.status) return bad_setting("the status is given twice");
  const std::optional<uint64_t> status = numeric ? numeric : given.status;
  if (status && (*status < 400 || *status > 599)) return bad_setting("a status is from 400 to 599");
  if (code.empty() && !status) return std::optional<NamedError>();
  NamedError error{{}, static_cast<int>(status.value_or(0))};
  if (code.empty() || numeric) return std::optional(error);
  error.code = known_code(code);
  if (!error.code.empty()) return std::optional(error);
  if (!status) {
    return bad_setting(fmt::format(
        "the error '{}' is not known: give its status too, or use throttle, unavailable, internal, "
        "timeout, denied, expired, not-found, conflict, precondition or invalid",
        escape_text(code)));
  }
  TRY_ASSIGN(error.code, keep(code));
  return std::optional(error);
}

Status read_settings(const RuleSpec& given, const KeepCode& keep, FaultRule& rule) {
  const EffectRow& row = row_of(rule.effect);
  const nlohmann::json members = codec::write_json(given);
  for (const char* name : {"error", "status", "delay", "p99", "bytes", "entries"}) {
    if (!members.contains(name) || row.settings.find(name) != std::string_view::npos) continue;
    return bad_setting(fmt::format("the effect {} takes no '{}'", row.name, name));
  }
  TRY_ASSIGN(rule.error, read_error(given, keep));
  const bool errs = row.settings.starts_with("error") && rule.effect != Effect::kLostResponse;
  if (errs && !rule.error) {
    rule.error = NamedError{rule.effect == Effect::kError ? "unavailable" : "internal"};
  }
  const uint64_t us_max = rule.effect == Effect::kStall ? kStallUsMax : kLatencyUsMax;
  if (rule.effect == Effect::kDelay && !given.delay) return bad_setting("a delay needs 'delay'");
  TRY_ASSIGN(rule.delay, parse_latency("delay", given.delay, given.p99, us_max));
  rule.bytes = given.bytes;
  if (rule.effect == Effect::kCut && rule.bytes == 0U) {
    return bad_setting("a body is cut after at least 1 byte; lost-answer sends none");
  }
  rule.entries = given.entries.value_or(1);
  const bool some_keys = rule.effect == Effect::kPartial && rule.key.empty();
  const double share = given.probability.value_or(some_keys ? 0.5 : 1);
  rule.odds = {static_cast<uint32_t>(std::llround(share * 1e6)), given.seed.value_or(1),
               given.after.value_or(0), given.times.value_or(0)};
  return {};
}

// Rejects rules that can never match: a typo must not let a test pass without its fault.
Status check_reach(const FaultRule& rule, const gateway::OperationList& operations) {
  const std::vector<std::string_view> known = gateway::api_names();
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
    for (const gateway::ListedOperation& one : operations) {
      if (!list_takes(rule.api, one.api->name)) continue;
      if (!name_takes(pattern, normalized_name(one.row->name), one.row->is_idempotent())) continue;
      exists = true;
      fits = fits || effect_fits(row_of(rule.effect), *one.api, *one.row);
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

Status EffectCodec::read(const codec::JsonInput& in, Effect& effect) {
  TRY_ASSIGN(std::string wanted, lenient::read_text(in));
  std::ranges::replace(wanted, '_', '-');
  std::vector<std::string_view> names;
  for (const EffectRow& row : kEffects) {
    effect = static_cast<Effect>(names.size());
    if (ascii_iequals(row.name, wanted)) return {};
    names.push_back(row.name);
  }
  return bad_setting(fmt::format("there is no effect '{}'; there are {}", escape_text(wanted),
                                 fmt::join(names, ", ")));
}

void EffectCodec::write(Effect effect, nlohmann::json& out) {
  out = row_of(effect).name;
}

void EffectCodec::describe(const codec::JsonSchema& schema) {
  schema.set_type("string");
  for (const EffectRow& row : kEffects) schema.node["enum"].push_back(row.name);
}

Status RulePatterns::check_lengths() const {
  for (const std::string* pattern : {&api, &operation, &bucket, &key, &caller, &region}) {
    if (pattern->size() <= kPatternBytesMax) continue;
    return bad_setting(fmt::format("a pattern has at most {} bytes", kPatternBytesMax));
  }
  return {};
}

Error bad_setting(std::string message) {
  return {Code::kInvalidArgument, std::move(message)};
}

Result<LatencySettings> parse_latency(std::string_view name, std::optional<double> median,
                                      std::optional<double> p99, uint64_t us_max) {
  for (const auto& [member, ms] :
       {std::pair(name, median), std::pair(std::string_view("p99"), p99)}) {
    if (!ms || (*ms * 1000 >= 1 && *ms * 1000 <= static_cast<double>(us_max))) continue;
    return bad_setting(fmt::format("'{}' is a time such as 250ms, above 0 and at most {} s", member,
                                   us_max / 1'000'000));
  }
  if (p99 && p99 < median) return bad_setting(fmt::format("'p99' is not below '{}'", name));
  return LatencySettings{static_cast<uint64_t>(median.value_or(0) * 1000),
                         static_cast<uint64_t>(p99.value_or(0) * 1000)};
}

Result<FaultRule> parse_rule(const RuleSpec& given, const gateway::OperationList& operations,
                             const KeepCode& keep) {
  TRY(given.patterns.check_lengths());
  FaultRule rule{given.patterns, given.effect};
  TRY_ASSIGN(const bool of_events, settle_events(rule));
  if (!of_events) TRY(check_reach(rule, operations));
  TRY(read_settings(given, keep, rule));
  return rule;
}

RuleSpec spec_of(const FaultRule& rule) {
  RuleSpec out{.patterns = static_cast<const RulePatterns&>(rule),
               .effect = rule.effect,
               .bytes = rule.bytes};
  if (rule.error) out.error = rule.error->code;
  if (rule.error && rule.error->status != 0) out.status = rule.error->status;
  if (rule.delay.median_us != 0) out.delay = static_cast<double>(rule.delay.median_us) / 1000;
  if (rule.delay.p99_us != 0) out.p99 = static_cast<double>(rule.delay.p99_us) / 1000;
  if (rule.effect == Effect::kShortPage) out.entries = rule.entries;
  const FaultOdds usual;
  if (rule.odds.per_million != usual.per_million || rule.effect == Effect::kPartial) {
    out.probability = rule.odds.per_million / 1e6;
  }
  if (rule.odds.seed != usual.seed) out.seed = rule.odds.seed;
  if (rule.odds.after != usual.after) out.after = rule.odds.after;
  if (rule.odds.times != usual.times) out.times = rule.odds.times;
  return out;
}

bool rule_selects(const FaultRule& rule, const gateway::ListedOperation& one) {
  return list_takes(rule.api, one.api->name) &&
         list_takes(rule.operation, normalized_name(one.row->name), one.row->is_idempotent()) &&
         effect_fits(row_of(rule.effect), *one.api, *one.row);
}

bool rule_matches(const FaultRule& rule, const CallInfo& call, std::string_view key) {
  const gateway::Api& api = *call.request.summary.api;
  return list_takes(rule.api, api.name) &&
         list_takes(rule.operation, call.operation, call.traits.is_idempotent()) &&
         effect_fits(row_of(rule.effect), api, call.traits) &&
         resource_matches(rule.bucket, api, call.bucket) && key_matches(rule.key, key) &&
         caller_matches(rule.caller, call.request) &&
         (rule.region.empty() || access::glob_matches(rule.region, signed_region(call.request.head),
                                                      access::CaseMatch::kAnyCase));
}

std::vector<std::string_view> special_effects(const gateway::Api& api,
                                              const gateway::Operation& operation) {
  std::vector<std::string_view> names;
  for (const EffectRow& row : kEffects) {
    if (row.needs != 0 && effect_fits(row, api, operation)) names.push_back(row.name);
  }
  return names;
}

}  // namespace strata::faults
