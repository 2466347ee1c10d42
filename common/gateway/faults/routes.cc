// Handles /v1/faults and /v1/profiles, and registers the compatibility routes.
#include "common/gateway/faults/routes.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/log.h"
#include "common/gateway/faults/json_members.h"

namespace strata::faults {
namespace {

using nlohmann::json;

Result<json> add_fault(Faults& faults, const RouteCall& call) {
  TRY_ASSIGN(const json given, call.json());
  TRY_ASSIGN(FaultRule rule, faults.parse(given));
  TRY_ASSIGN(const FaultList added, faults.add({{std::move(rule), Origin()}}));
  json out = fault_json(*added.front());
  log::info("fault.added", {{"rule", codec::dump_json(out)}});
  return out;
}

json operations_json(const Faults& faults) {
  json out = json::object();
  for (const ApiNames& one : faults.apis()) {
    const std::set<std::string_view> names(one.operations.begin(), one.operations.end());
    out[std::string(one.api)] = names;
  }
  return out;
}

Result<json> handle_faults(Emulator& emulator, const RouteCall& call) {
  Faults& faults = emulator.faults;
  if (call.below == "operations" && call.method == "GET") return operations_json(faults);
  if (call.below.empty() && call.method == "POST") return add_fault(faults, call);
  if (call.method != "GET" && call.method != "DELETE") return call.unserved();
  const auto meant = [&call](const Fault& one) {
    return call.below.empty() || one.id == call.below;
  };
  json chosen = json::array();
  const std::shared_ptr<const FaultList> all = faults.list();
  for (const std::shared_ptr<Fault>& fault : *all) {
    if (meant(*fault)) chosen.push_back(fault_json(*fault));
  }
  if (call.method == "DELETE") faults.remove(meant);
  if (call.below.empty()) return json{{"faults", std::move(chosen)}};
  if (chosen.empty()) return Error(Code::kNotFound, "there is no rule " + escape_text(call.below));
  return std::move(chosen.front());
}

Result<json> handle_profiles(Emulator& emulator, const RouteCall& call) {
  Profiles& profiles = emulator.profiles;
  if (call.method == "PUT" && !call.below.empty()) {
    TRY_ASSIGN(json given, call.json());
    TRY(profiles.define({{call.below, std::move(given)}}));
  } else if (call.method == "POST" && call.below.empty()) {
    TRY_ASSIGN(const json given, call.json());
    TRY(check_members(given, "a choice of profile", {"profile", "bucket"}));
    TRY_ASSIGN(const std::optional<std::string> name, text_member(given, "profile"));
    TRY_ASSIGN(const std::optional<std::string> bucket, text_member(given, "bucket"));
    TRY(profiles.use(bucket.value_or(std::string(kEveryBucket)), name.value_or("")));
  } else if (call.method != "GET" || !call.below.empty()) {
    return call.unserved();
  }
  return json{{"profiles", profiles.known_json()}, {"object_profiles", profiles.in_use_json()}};
}

}  // namespace

Result<json> RouteCall::json() const {
  return codec::parse_json(body, codec::kJsonRequestBytesMax);
}

Error RouteCall::unserved() const {
  return {Code::kUnsupported, fmt::format("{} is not served at this path", escape_text(method))};
}

std::vector<std::pair<std::string, gateway::ControlRoute>> emulation_routes(Emulator& emulator) {
  using Handler = Result<json> (*)(Emulator&, const RouteCall&);
  constexpr std::pair<std::string_view, Handler> kHandlers[] = {
      {kFaultsPath, handle_faults},
      {kProfilesPath, handle_profiles},
      {"/v1/retry_test", handle_retry_test},
      {"/v1/retry_tests", list_retry_tests},
      {"/v1/chaos", handle_chaos}};
  std::vector<std::pair<std::string, gateway::ControlRoute>> routes;
  for (const auto& row : kHandlers) {
    routes.emplace_back(
        row.first, [&emulator, row](const std::string& method, const std::string& path,
                                    const std::string& body) {
          const std::string below = path.substr(std::min(row.first.size() + 1, path.size()));
          const Result<json> out = row.second(emulator, {method, below, body});
          if (!out.ok()) return gateway::control_error(out.error());
          return gateway::ControlResponse{
              200, out->is_string() ? out->get<std::string>() : codec::dump_json(*out)};
        });
  }
  return routes;
}

}  // namespace strata::faults
