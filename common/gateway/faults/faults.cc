// Maintains the copy-on-write list of active rules, and formats it.
#include "common/gateway/faults/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/escape.h"
#include "common/gateway/faults/json_members.h"

namespace strata::faults {
namespace {

constexpr size_t kOwnCodesMax = 4096;
constexpr size_t kCodeBytesMax = 64;

bool may_be_in_code(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '_' || c == '-';
}

}  // namespace

Result<FaultRule> Faults::parse(const nlohmann::json& given) {
  return parse_rule(given, apis_, [this](const std::string& code) { return keep_code(code); });
}

Result<std::string_view> Faults::keep_code(const std::string& code) {
  if (code.size() > kCodeBytesMax || !std::ranges::all_of(code, may_be_in_code)) {
    return bad_setting(
        fmt::format("an error's code has at most {} letters, digits and ._-", kCodeBytesMax));
  }
  const MutexLock lock(mutex_);
  if (codes_.size() == kOwnCodesMax && !codes_.contains(code)) {
    return bad_setting(fmt::format("a server takes at most {} codes of your own", kOwnCodesMax));
  }
  return std::string_view(*codes_.insert(code).first);
}

void Faults::publish(FaultList next) {
  for (const std::shared_ptr<Fault>& old : *list_) {
    if (std::ranges::find(next, old) == next.end()) old->removed = true;
  }
  any_.store(!next.empty(), std::memory_order_release);
  list_ = std::make_shared<const FaultList>(std::move(next));
}

Result<FaultList> Faults::add(std::vector<Draft> drafts, const Choice& replaced) {
  const MutexLock lock(mutex_);
  FaultList next = *list_;
  if (replaced) std::erase_if(next, [&replaced](const auto& fault) { return replaced(*fault); });
  if (next.size() + drafts.size() > kFaultsMax) {
    return bad_setting(fmt::format("a server has at most {} rules: remove some", kFaultsMax));
  }
  FaultList added;
  for (Draft& draft : drafts) {
    auto fault = std::make_shared<Fault>(std::to_string(++last_id_), std::move(draft.first),
                                         std::move(draft.second));
    const std::string& method = fault->origin.method;
    if (!method.empty() && !added.empty() && added.back()->origin.method == method) {
      fault->follows = added.back();
    }
    added.push_back(std::move(fault));
  }
  next.insert(next.end(), added.begin(), added.end());
  publish(std::move(next));
  return added;
}

size_t Faults::remove(const Choice& chosen) {
  const MutexLock lock(mutex_);
  FaultList next = *list_;
  const size_t count = std::erase_if(next, [&chosen](const auto& fault) { return chosen(*fault); });
  publish(std::move(next));
  return count;
}

std::shared_ptr<const FaultList> Faults::list() const {
  const MutexLock lock(mutex_);
  return list_;
}

nlohmann::json fault_json(const Fault& fault) {
  nlohmann::json out = rule_json(fault.rule);
  out["id"] = fault.id;
  out["matched"] = fault.trigger.rolls();
  out["hits"] = fault.trigger.hits();
  if (!fault.origin.source_api.empty()) out["origin"] = fault.origin.source_api;
  return out;
}

std::string faults_text(const nlohmann::json& faults) {
  std::string out;
  for (const nlohmann::json& fault : faults) {
    out += fmt::format("  {:<4} {}", fault.value("id", ""), fault.value("effect", ""));
    for (const auto& member : fault.items()) {
      const std::string& name = member.key();
      if (name == "id" || name == "effect" || name == "matched" || name == "hits") continue;
      const nlohmann::json& value = member.value();
      out += fmt::format(" {}={}{}", name,
                         value.is_string() ? escape_text(value.get<std::string>()) : value.dump(),
                         name == "delay" || name == "p99" ? "ms" : "");
    }
    out += fmt::format("  (hit {} of {})\n", fault.value("hits", uint64_t{0}),
                       fault.value("matched", uint64_t{0}));
  }
  return out;
}

}  // namespace strata::faults
