// LocalStack's Chaos API: its faults and its latency become rules for AWS's APIs.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/gateway/faults/json_members.h"
#include "common/gateway/faults/routes.h"

namespace strata::faults {
namespace {

constexpr const char* kChaosSource = "chaos";
constexpr const char* kLatencySource = "chaos_latency";
constexpr const char* kApisOfAws = "s3,ec2,ebs,iam,sts";

Faults::Choice from_source_api(std::string_view source_api) {
  return [source_api](const Fault& fault) { return fault.origin.source_api == source_api; };
}

nlohmann::json as_given(const Faults& faults, std::string_view source_api) {
  nlohmann::json out = nlohmann::json::array();
  const std::shared_ptr<const FaultList> all = faults.list();
  for (const std::shared_ptr<Fault>& fault : *all) {
    if (fault->origin.source_api != source_api) continue;
    out.push_back(codec::parse_json(fault->origin.text, codec::kJsonBytesMax).value());
  }
  return out;
}

Result<Faults::Draft> draft_of_chaos(Faults& faults, const nlohmann::json& given) {
  TRY(check_members(given, "a fault",
                    {"service", "region", "operation", "probability", "error", "description"}));
  const nlohmann::json error = given.value("error", nlohmann::json::object());
  TRY(check_members(error, "an error", {"statusCode", "code"}));
  TRY_ASSIGN(const std::optional<std::string> service, text_member(given, "service"));
  nlohmann::json rule = {{"api", kApisOfAws},
                         {"status", error.value("statusCode", nlohmann::json(503))},
                         {"error", error.value("code", nlohmann::json("ServiceUnavailable"))}};
  for (const char* name : {"region", "operation", "probability"}) {
    if (given.contains(name)) rule[name] = given[name];
  }
  // Faults for services that this server lacks are kept, but match no request.
  const bool here = !service || std::ranges::count(faults.apis(), *service, &ApiNames::api) > 0;
  if (service && here) rule["api"] = *service;
  if (!here) rule.erase("operation");
  TRY_ASSIGN(FaultRule parsed, faults.parse(rule));
  if (service) parsed.api = *service;
  return Faults::Draft{std::move(parsed), Origin{kChaosSource, codec::dump_json(given)}};
}

Status change_chaos_faults(Faults& faults, const RouteCall& call) {
  TRY_ASSIGN(const nlohmann::json given, call.json());
  if (!given.is_array() || given.size() > kFaultsMax) return bad_setting("faults are a JSON list");
  std::vector<Faults::Draft> drafts;
  for (const nlohmann::json& one : given) {
    TRY_ASSIGN(Faults::Draft draft, draft_of_chaos(faults, one));
    drafts.push_back(std::move(draft));
  }
  if (call.method == "DELETE") {
    faults.remove([&drafts](const Fault& fault) {
      return fault.origin.source_api == kChaosSource &&
             std::ranges::any_of(
                 drafts, [&](const auto& draft) { return draft.second.text == fault.origin.text; });
    });
    return {};
  }
  TRY(faults.add(std::move(drafts),
                 call.method == "POST" ? from_source_api(kChaosSource) : nullptr));
  return {};
}

Status change_chaos_latency(Faults& faults, const RouteCall& call) {
  TRY_ASSIGN(const nlohmann::json given, call.json());
  TRY(check_members(given, "the body", {"latency"}));
  TRY_ASSIGN(const auto ms, count_member(given, "latency", 0, kLatencyUsMax / 1000));
  std::vector<Faults::Draft> drafts;
  if (ms > 0U) {
    TRY_ASSIGN(FaultRule rule,
               faults.parse({{"effect", "delay"}, {"api", kApisOfAws}, {"delay", *ms}}));
    drafts.emplace_back(std::move(rule), Origin{kLatencySource, codec::dump_json(given)});
  }
  TRY(faults.add(std::move(drafts), from_source_api(kLatencySource)));
  return {};
}

}  // namespace

Result<nlohmann::json> handle_chaos(Emulator& emulator, const RouteCall& call) {
  Faults& faults = emulator.faults;
  const bool reads = call.method == "GET";
  if (call.below == "effects" && (reads || call.method == "POST")) {
    if (!reads) TRY(change_chaos_latency(faults, call));
    nlohmann::json effects = as_given(faults, kLatencySource);
    return effects.empty() ? nlohmann::json{{"latency", 0}} : std::move(effects.front());
  }
  const bool changes = call.method == "POST" || call.method == "PATCH" || call.method == "DELETE";
  if (call.below != "faults" || !(reads || changes)) return call.unserved();
  if (changes) TRY(change_chaos_faults(faults, call));
  return as_given(faults, kChaosSource);
}

}  // namespace strata::faults
