// Maintains the copy-on-write list of active rules, and formats it.
#include "common/gateway/faults/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/escape.h"
#include "common/base/strings.h"

namespace strata::faults {
namespace {

constexpr size_t kOwnCodesMax = 4096;
constexpr size_t kCodeBytesMax = 64;

}  // namespace

Result<FaultRule> Faults::parse(const RuleSpec& given) {
  return parse_rule(given, operations_,
                    [this](const std::string& code) { return keep_code(code); });
}

Result<std::string_view> Faults::keep_code(const std::string& code) {
  if (code.size() > kCodeBytesMax || !is_alphanumeric_or(code, "._-")) {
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

void Faults::replace(FaultList rules, uint64_t last_id) {
  const MutexLock lock(mutex_);
  last_id_ = std::max(last_id_, last_id);
  publish(std::move(rules));
}

std::shared_ptr<const FaultList> Faults::list() const {
  const MutexLock lock(mutex_);
  return list_;
}

std::vector<FaultInfo> Faults::describe() const {
  const std::shared_ptr<const FaultList> all = list();
  std::vector<FaultInfo> out;
  for (const std::shared_ptr<Fault>& fault : *all) out.push_back(fault->info());
  return out;
}

std::string faults_text(const std::vector<FaultInfo>& faults) {
  std::string out;
  for (const FaultInfo& fault : faults) {
    const nlohmann::json members = codec::write_json(fault);
    out += fmt::format("  {:<4} {}", fault.id, members.value("effect", ""));
    for (const auto& member : members.items()) {
      const std::string& name = member.key();
      if (name == "id" || name == "effect" || name == "matched" || name == "hits") continue;
      const nlohmann::json& value = member.value();
      out += fmt::format(" {}={}{}", name,
                         value.is_string() ? escape_text(value.get<std::string>()) : value.dump(),
                         name == "delay" || name == "p99" ? "ms" : "");
    }
    out += fmt::format("  (hit {} of {})\n", fault.hits, fault.matched);
  }
  return out;
}

}  // namespace strata::faults
