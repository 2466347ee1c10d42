// Writes identities and stray marks to the drives when the membership changes.
#include "objstore/store/local/members/identities.h"

#include <algorithm>

#include "objstore/store/local/members/barrier.h"

namespace strata::store::local {

namespace {

std::vector<Assignment> distinct_assignments(const View& view) {
  std::vector<Assignment> assignments = view.current.assignments;
  if (!view.next) return assignments;
  for (const Assignment& assignment : view.next->assignments) {
    if (view.current.assignment_of(assignment.instance) == nullptr)
      assignments.push_back(assignment);
  }
  return assignments;
}

}  // namespace

drive::Identity identity_of(const Core& core, const View& view, const drive::Id128& drive) {
  drive::Identity identity;
  identity.cluster = core.cluster;
  identity.drive = drive;
  identity.replicas = static_cast<uint32_t>(core.replicas);
  identity.layout = view.layout;
  for (const Assignment& assignment : view.current.assignments)
    identity.members.push_back(assignment.member);
  if (view.next) {
    for (const Assignment& assignment : view.next->assignments)
      identity.next.push_back(assignment.member);
  }
  return identity;
}

Status write_identities(const Core& core, const View& view, const View& before) {
  std::vector<Assignment> assignments = distinct_assignments(view);
  for (const Assignment& assignment : distinct_assignments(before)) {
    const auto same = [&](const Assignment& p) { return p.instance == assignment.instance; };
    if (std::ranges::none_of(assignments, same)) assignments.push_back(assignment);
  }
  size_t written = 0;
  Status failure;
  for (const Assignment& assignment : assignments) {
    if (!core.instance(assignment.instance).in_service()) continue;
    const Status one = core.drive(assignment.instance)
                           .change_identity(identity_of(core, view, assignment.member.drive));
    if (!one.ok()) failure = one;
    if (one.ok() && before.current.assignment_of(assignment.instance) != nullptr) ++written;
  }
  // A start tolerates fewer than a quorum of missing members, not counting lost ones, so it sees at
  // least one of this many drives. With one replica a start tolerates more missing members, and
  // uses the newest member list that it finds.
  const auto left = static_cast<size_t>(std::ranges::count_if(
      before.current.assignments,
      [](const Assignment& assignment) { return !assignment.member.is_lost(); }));
  if (written >= std::min(before.current.placement.quorum(), left)) return {};
  if (!failure.ok()) return failure;
  return Error(Code::kIo, "too few drives are in service to change who the members are");
}

Status mark_strays(Core& core, const View& view) {
  for (const Assignment& assignment : distinct_assignments(view)) {
    if (!core.instance(assignment.instance).in_service()) continue;
    drive::Drive& drive = core.drive(assignment.instance);
    const Status marked = run_on_drive(core, assignment.instance, [&drive](drive::Index&) {
      return drive.set_mark(drive::kStraysName, true);
    });
    // A drive that left service meanwhile is marked on its return, as its member list is old.
    if (!marked.ok() && drive.in_service()) return marked;
  }
  return {};
}

}  // namespace strata::store::local
