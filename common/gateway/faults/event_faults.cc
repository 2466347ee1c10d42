// Matches fault rules against an event.
#include "common/gateway/faults/event_faults.h"

#include "common/gateway/faults/faults.h"
#include "common/gateway/faults/name_patterns.h"

namespace strata::faults {

EventFaults draw_event_faults(const Faults& faults, std::string_view target,
                              std::string_view bucket, std::string_view key) {
  EventFaults fate = faults.event_hook ? faults.event_hook(target, bucket, key) : EventFaults();
  if (!faults.any()) return fate;
  bool delayed = false;
  const std::shared_ptr<const FaultList> list = faults.list();
  for (const std::shared_ptr<Fault>& fault : *list) {
    const FaultRule& rule = fault->rule;
    if (rule.api != kEventsApi) continue;
    if (!bucket_matches(rule.bucket, bucket) || !key_matches(rule.key, key)) continue;
    const std::optional<uint64_t> hit = fault->trigger.roll();
    if (!hit) continue;
    if (rule.effect == Effect::kDuplicate) {
      fate.twice = true;
      continue;
    }
    delayed = delayed || rule.effect == Effect::kDelay;
    fate.until_overtaken = !delayed;
    const bool use_default = rule.effect == Effect::kReorder && rule.delay.median_us == 0;
    fate.held += use_default ? kOvertakeTimeout : LatencySampler(*hit).sample(rule.delay);
  }
  return fate;
}

}  // namespace strata::faults
