// Saved rules and profiles come back through the parsers of the control API.
#include "common/gateway/faults/saved_emulation.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/parse.h"

namespace strata::faults {
namespace {

constexpr uint64_t kSavedRuleIdMax = UINT64_MAX / 2;  // so that later ids do not wrap

Result<FaultRule> parse_saved_rule(Faults& faults, const SavedRule& saved) {
  RuleSpec spec = saved.info.rule;
  if (!saved.origin.source_api.starts_with("chaos")) return faults.parse(spec);
  // LocalStack's API shows this text again, and takes services that this server lacks.
  TRY(codec::parse_json(saved.origin.text, codec::kJsonRequestBytesMax));
  TRY(spec.patterns.check_lengths());
  spec.patterns.api.clear();
  TRY_ASSIGN(FaultRule rule, faults.parse(spec));
  rule.api = saved.info.rule.patterns.api;
  return rule;
}

Status restore_rules(Faults& faults, const std::vector<SavedRule>& rules) {
  if (rules.size() > kFaultsMax) return bad_setting("there are too many fault rules");
  FaultList list;
  uint64_t last_id = 0;
  for (const SavedRule& saved : rules) {
    const uint64_t id = parse_u64(saved.info.id).value_or(0);
    if (id <= last_id || id > kSavedRuleIdMax) return bad_setting("a fault rule has a wrong id");
    last_id = id;
    TRY_ASSIGN(FaultRule rule, parse_saved_rule(faults, saved));
    auto fault = std::make_shared<Fault>(saved.info.id, std::move(rule), saved.origin);
    fault->trigger.continue_from(saved.info.matched, saved.info.hits);
    const Origin& origin = saved.origin;
    if (!origin.method.empty() && !list.empty() && list.back()->origin.test == origin.test &&
        list.back()->origin.method == origin.method) {
      fault->follows = list.back();
    }
    list.push_back(std::move(fault));
  }
  faults.replace(std::move(list), last_id);
  return {};
}

Status restore_profiles(Profiles& profiles, const ProfileList& saved) {
  profiles.reset();
  TRY(profiles.define(codec::write_json(saved.profiles)));
  for (const auto& initial : profiles.in_use()) TRY(profiles.use(initial.first, ""));
  for (const auto& [bucket, name] : saved.object_profiles) TRY(profiles.use(bucket, name));
  return {};
}

}  // namespace

SavedEmulation save_emulation(const Emulator& emulator) {
  SavedEmulation saved{.profiles = emulator.profiles.describe_changes()};
  const std::shared_ptr<const FaultList> all = emulator.faults.list();
  for (const std::shared_ptr<Fault>& fault : *all)
    saved.rules.push_back({fault->info(), fault->origin});
  return saved;
}

Status restore_emulation(Emulator& emulator, const SavedEmulation& saved) {
  TRY(restore_rules(emulator.faults, saved.rules));
  return restore_profiles(emulator.profiles, saved.profiles);
}

Status check_emulation(const Emulator& emulator, const SavedEmulation& saved) {
  const ProfileList& list = saved.profiles;
  if (saved.rules.empty() && list.profiles.empty() && list.object_profiles.empty()) return {};
  Emulator scratch(emulator.faults.operations(), false);
  return restore_emulation(scratch, saved);
}

}  // namespace strata::faults
