// Keeps a queue for each pair of kind and operation, and takes from the one that is most due.
#include "common/gateway/fault_test/search/order.h"

#include <algorithm>
#include <deque>
#include <list>
#include <map>
#include <tuple>

namespace strata::fault_test {
namespace {

constexpr size_t kQuickFaultsBeforeWaiting = 28;

// A kind gets a turn in every so many rounds.
uint64_t rounds_per_turn(FaultKind kind) {
  using enum FaultKind;
  if (lands_late(kind) || kills(kind)) return 4;
  // Most clients treat these as they treat another kind.
  const bool has_twin = kind == kErrorAfterWrite || kind == kThrottle || kind == kUnavailable ||
                        kind == kReset || kind == kExpired;
  return has_twin ? 2 : 1;
}

// About four times what one fault of this kind may cost.
std::chrono::minutes time_for_early_wait(FaultKind kind) {
  return std::chrono::minutes(is_burst(kind) ? 2 : 10);
}

class FaultTurns {
 public:
  void add(PlannedFault fault) {
    const Point& point = fault.trial.point;
    uint64_t* const of_operation = &of_operation_[{point.api, point.operation, point.conditional}];
    auto queue = std::ranges::find_if(queues_, [&](const Queue& one) {
      return one.of_operation == of_operation && one.faults.front().kind == fault.kind;
    });
    if (queue == queues_.end()) {
      queue = queues_.insert(queue, {&of_kind_[fault.kind], of_operation});
    }
    queue->faults.push_back(std::move(fault));
  }

  [[nodiscard]] bool empty() const { return queues_.empty(); }
  [[nodiscard]] bool has_new_kind() const {
    return std::ranges::any_of(queues_, [](const Queue& one) { return *one.of_kind == 0; });
  }

  [[nodiscard]] FaultKind next_kind() const {
    return std::ranges::min_element(queues_, {}, &Queue::rank)->faults.front().kind;
  }

  [[nodiscard]] PlannedFault take() {
    const auto queue = std::ranges::min_element(queues_, {}, &Queue::rank);
    PlannedFault fault = std::move(queue->faults.front());
    queue->faults.pop_front();
    ++queue->of_pair;
    ++*queue->of_kind;
    ++*queue->of_operation;
    if (queue->faults.empty()) queues_.erase(queue);
    return fault;
  }

 private:
  // The numbers count turns.
  struct Queue {
    uint64_t* of_kind = nullptr;
    uint64_t* of_operation = nullptr;
    uint64_t of_pair = 0;
    std::deque<PlannedFault> faults{};  // never empty

    [[nodiscard]] std::tuple<bool, uint64_t, uint64_t, bool, FaultKind, uint64_t, bool> rank()
        const {
      const PlannedFault& next = faults.front();
      const bool is_new = *of_kind == 0 || *of_operation == 0;
      const uint64_t round = (of_pair + 1) * rounds_per_turn(next.kind);
      // A conditional write commits, so a wrong idea of its outcome does most harm.
      const bool hits_commit =
          next.writes && next.trial.point.conditional && next.kind <= FaultKind::kConflict;
      return {!is_new, round, *of_kind, !hits_commit, next.kind, *of_operation, !next.writes};
    }
  };

  std::map<FaultKind, uint64_t> of_kind_;
  std::map<std::tuple<std::string, std::string, bool>, uint64_t> of_operation_;
  std::list<Queue> queues_;
};

}  // namespace

std::vector<PlannedFault> order_faults(std::vector<PlannedFault> faults,
                                       std::optional<std::chrono::milliseconds> time) {
  FaultTurns quick;
  FaultTurns waiting;
  for (PlannedFault& fault : faults) {
    FaultTurns& turns = costs_waiting(fault.kind) ? waiting : quick;
    turns.add(std::move(fault));
  }
  std::vector<PlannedFault> ordered;
  while (quick.has_new_kind() || (!quick.empty() && ordered.size() < kQuickFaultsBeforeWaiting)) {
    ordered.push_back(quick.take());
  }
  while (waiting.has_new_kind() && (!time || *time >= time_for_early_wait(waiting.next_kind()))) {
    ordered.push_back(waiting.take());
  }
  while (!quick.empty()) ordered.push_back(quick.take());
  while (!waiting.empty()) ordered.push_back(waiting.take());
  return ordered;
}

}  // namespace strata::fault_test
