// Faults: the active fault rules, in insertion order.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/gateway/faults/event_faults.h"
#include "common/gateway/faults/fault_rule.h"

namespace strata::faults {

inline constexpr size_t kFaultsMax = 1000;

// The origin of a rule that was created through another emulator's API.
struct Origin {
  std::string source_api{};  // "retry_test", "chaos", "chaos_latency"; empty: Strata's own
  std::string text{};        // the rule in that API's syntax
  // Google's retry tests: the rule matches only requests that name the test, and the test's
  // instructions fire in order.
  std::string test{};
  std::string method{};
  bool last_chunk = false;  // only the request that ends an upload
  JSON_FIELDS(Origin, source_api, text, test, method, last_chunk)
};

// A rule with its id, and how many requests it matched and hit.
struct FaultInfo {
  RuleSpec rule;
  std::string id;
  uint64_t matched = 0;
  uint64_t hits = 0;
  std::string origin;
  JSON_FIELDS(FaultInfo, flat(rule), id, matched, hits, omit_empty(origin))
};

struct Fault {
  Fault(std::string number, FaultRule given, Origin from)
      : id(std::move(number)),
        rule(std::move(given)),
        origin(std::move(from)),
        trigger(rule.odds) {}

  [[nodiscard]] FaultInfo info() const {
    return {spec_of(rule), id, trigger.rolls(), trigger.hits(), origin.source_api};
  }

  const std::string id;
  const FaultRule rule;
  const Origin origin;
  FaultTrigger trigger;
  std::shared_ptr<const Fault> follows;  // must fire first; set before this fault is added
  std::atomic<bool> removed{false};
};
using FaultList = std::vector<std::shared_ptr<Fault>>;

class Faults {
 public:
  using Draft = std::pair<FaultRule, Origin>;
  using Choice = std::function<bool(const Fault&)>;

  explicit Faults(gateway::OperationList operations) : operations_(std::move(operations)) {}

  [[nodiscard]] const gateway::OperationList& operations() const noexcept { return operations_; }
  [[nodiscard]] Result<FaultRule> parse(const RuleSpec& given);
  // Atomically adds the drafts and removes the rules that `replaced` selects. Returns the new
  // rules.
  [[nodiscard]] Result<FaultList> add(std::vector<Draft> drafts, const Choice& replaced = {});
  // Returns the number of rules removed.
  size_t remove(const Choice& chosen);
  // Replaces all rules by these, which keep their ids. Later ids are above `last_id`.
  void replace(FaultList rules, uint64_t last_id);

  [[nodiscard]] bool any() const noexcept { return any_.load(std::memory_order_acquire); }
  [[nodiscard]] std::shared_ptr<const FaultList> list() const;
  [[nodiscard]] std::vector<FaultInfo> describe() const;

  // If set, it sees every event before the rules do. Set it before the first event.
  std::function<EventFaults(std::string_view target, std::string_view bucket, std::string_view key)>
      event_hook;

 private:
  [[nodiscard]] Result<std::string_view> keep_code(const std::string& code);
  void publish(FaultList next) REQUIRES(mutex_);

  const gateway::OperationList operations_;
  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  std::shared_ptr<const FaultList> list_ GUARDED_BY(mutex_) = std::make_shared<const FaultList>();
  uint64_t last_id_ GUARDED_BY(mutex_) = 0;
  // Never shrinks, because request records hold views of these strings.
  std::set<std::string> codes_ GUARDED_BY(mutex_);
};

// One line for each rule.
[[nodiscard]] std::string faults_text(const std::vector<FaultInfo>& faults);

}  // namespace strata::faults
