// Begins the generations of a running store: for a command, a switch, a return and the stop.
#include "objstore/store/local/members/generations.h"

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/members/barrier.h"

namespace strata::store::local {

namespace {

OpenDrives open_drives(const Core& core, const std::vector<size_t>& instances) {
  OpenDrives drives;
  drives.reserve(instances.size());
  for (const size_t instance : instances) drives.push_back(&core.drive(instance));
  return drives;
}

OpenDrives drives_in_service(const Core& core) {
  return open_drives(core, instances_in(core, {&core.view()}));
}

// The plan has the list's slots in the same order, but may not know of a loss.
void copy_losses(const std::vector<drive::MemberRecord>& list, Plan& plan) {
  for (size_t i = 0; i < list.size(); ++i) plan.assignments[i].member = list[i];
}

}  // namespace

Proposal Generations::completed(Proposal proposal, const OpenDrives& drives) const {
  give_up_replaced_twin(proposal, ids_of(open_drives(core_, core_.serving())), ids_of(drives));
  return proposal;
}

Error Generations::no_majority() const {
  return core_.too_few_drives_for_all(
      "too few drives are in service to change who the members are, so nothing was changed. Bring "
      "the others back, or, if they are gone for good, restart strata with `--accept-loss ID` for "
      "each: what only they had is lost");
}

Status Generations::check_not_switching() const {
  if (!record_.switching) return {};
  return Error(Code::kConflict,
               "drives failed just as a move was ending; restart strata with the drives from "
               "before and after the move");
}

Status Generations::check(Proposal proposal) const {
  TRY(check_not_switching());
  const OpenDrives drives = drives_in_service(core_);
  if (may_decide(completed(std::move(proposal), drives), ids_of(drives))) return {};
  return no_majority();
}

Status Generations::begin(Proposal proposal, const OpenDrives& drives) {
  const uint64_t last_change = core_.order.last_change();
  const auto id = load_big<uint64_t>(core_.new_id().bytes.data());
  const Decision decision = begin_generation_on(drives, proposal, core_.order.last(), id);
  if (decision == Decision::kRefused) return no_majority();
  if (decision == Decision::kInDoubt) {
    return core_.too_few_drives_for_all(
        "drives failed while the list of members was written. The old list stays in use; a start "
        "with those drives may find the new one, so look at `strata drive list` then");
  }
  record_ = std::move(proposal.record);
  if (!has_epoch_) core_.order.begin_epoch(record_.history.generation.number);
  has_epoch_ = true;
  last_change_ = last_change;
  return {};
}

Status Generations::change(Proposal proposal, std::unique_ptr<View> view) {
  const View& before = core_.view();
  const OpenDrives drives = open_drives(core_, instances_in(core_, {&before, view.get()}));
  TRY(begin(completed(std::move(proposal), drives), drives));
  for (const Assignment& assignment : view->current.assignments) {
    if (record_.has_member(assignment.member.drive)) continue;
    log::warning("drive.lost", {{"id", assignment.member.drive.to_hex()},
                                {"path", core_.instance(assignment.instance).path}});
  }
  view->layout = record_.layout;
  copy_losses(record_.members, view->current);
  if (view->next) copy_losses(record_.next, *view->next);
  core_.order.locked([&] { core_.set_view(std::move(view)); });
  return {};
}

Kinship Generations::kinship_of(const drive::Identity& returning) const {
  return kinship_of_returning(returning, record_, identities_of(drives_in_service(core_)));
}

Status Generations::check_admits(const drive::Id128& returning) const {
  TRY(check_not_switching());
  std::vector<drive::Id128> drives = ids_of(drives_in_service(core_));
  drives.push_back(returning);
  if (has_epoch_ || may_decide(keep_members(record_), drives)) return {};
  return Error(Code::kConflict,
               "with this drive there is still no majority in service; restart strata with all "
               "drives that are there");
}

Status Generations::admit(drive::Drive& returning) {
  OpenDrives drives = drives_in_service(core_);
  drives.push_back(&returning);
  Status begun = begin(keep_members(record_), drives);
  TRY(returning.health().check());
  if (begun.ok() || !has_epoch_) return begun;
  // Drives that return one by one must not each wait for a majority. A generation that is in doubt
  // does no harm here, since it has the same lists.
  return returning.change_identity(with_promise_of(record_, returning.identity()));
}

void Generations::close() {
  if (record_.switching || !has_epoch_ || core_.order.last_change() == last_change_) return;
  (void)begin(keep_members(record_), drives_in_service(core_));
}

std::vector<drive::MemberRecord> records_of(const std::vector<Assignment>& members) {
  std::vector<drive::MemberRecord> records;
  records.reserve(members.size());
  for (const Assignment& assignment : members) records.push_back(assignment.member);
  return records;
}

Status mark_strays(Core& core, const View& view) {
  for (const size_t instance : instances_in(core, {&view})) {
    drive::Drive& drive = core.drive(instance);
    const Status marked = run_on_drive(core, instance, [&drive](drive::Index&) {
      return drive.set_mark(drive::kStraysName, true);
    });
    // A drive that left service meanwhile is marked on its return, as its member list is old.
    if (!marked.ok() && drive.in_service()) return marked;
  }
  return {};
}

}  // namespace strata::store::local
