// Lookups and coverage checks on a list of members.
#include "objstore/store/local/view.h"

#include <algorithm>

#include "objstore/store/local/protocol/quorum.h"

namespace strata::store::local {

namespace {
std::vector<Slot> slots_of(const std::vector<Assignment>& assignments) {
  std::vector<Slot> slots;
  slots.reserve(assignments.size());
  for (const Assignment& assignment : assignments)
    slots.push_back({assignment.member.slot, assignment.member.weight});
  return slots;
}
}  // namespace

Plan::Plan(std::vector<Assignment> members, size_t replicas)
    : assignments(std::move(members)), placement(slots_of(assignments), replicas) {}

const Assignment* Plan::assignment_of(size_t instance) const {
  for (const Assignment& assignment : assignments) {
    if (assignment.instance == instance) return &assignment;
  }
  return nullptr;
}

bool Plan::knows_all(size_t serving) const {
  const auto lost = static_cast<size_t>(std::ranges::count_if(
      assignments, [](const Assignment& assignment) { return assignment.member.is_lost(); }));
  return cover_everything(serving, assignments.size(), lost, placement.replicas());
}

bool Plan::is_lost(uint64_t hash) const {
  return std::ranges::all_of(placement.targets(hash),
                             [this](size_t slot) { return assignments[slot].member.is_lost(); });
}

bool Plan::holds(size_t instance, uint64_t hash) const {
  const Assignment* assignment = assignment_of(instance);
  return assignment != nullptr &&
         placement.holds(static_cast<size_t>(assignment - assignments.data()), hash);
}

}  // namespace strata::store::local
