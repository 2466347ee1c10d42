// Describes each drive's state, progress and free space.
#include "objstore/store/local/members/status.h"

#include <fmt/format.h>

#include <algorithm>

namespace strata::store::local {

namespace {

void describe_drive(const DriveInstance& instance, DriveStatus& status) {
  if (!instance.drive) {
    status.state = instance.state;
    return;
  }
  const Status health = instance.drive->health().check();
  status.state = health.ok() ? "in service" : health.error().message;
  status.in_service = health.ok();
  const io::Space space = instance.drive->space().usage();
  status.capacity_bytes = space.capacity_bytes;
  status.available_bytes = space.available_bytes;
  status.filesystem = space.filesystem;
  if (!health.ok()) return;
  status.full = instance.drive->space().is_full();
  if (status.full) status.state += "; full: new data is refused, reads and deletes go on";
  const auto position = instance.drive->records().position();
  if (position.ok()) status.position = position->sequence;
}

void describe_joining(uint32_t percent, DriveStatus& status) {
  if (!status.in_service) return;
  status.in_service = false;  // it does not serve yet
  status.joining = true;
  status.percent = percent;
  status.state = fmt::format("joining {} %", percent);
}

DriveStatus status_of_assignment(const Core& core, const Assignment& assignment) {
  const DriveInstance& instance = core.instance(assignment.instance);
  DriveStatus drive{.path = instance.path,
                    .id = assignment.member.drive.to_hex(),
                    .slot = assignment.member.slot.to_hex(),
                    .weight = assignment.member.weight,
                    .state = {}};
  describe_drive(instance, drive);
  if (assignment.member.is_lost()) drive.state = lost_state(assignment.member);
  if (drive.in_service && core.suspects.is_suspect(assignment.instance)) {
    drive.suspect = true;
    drive.state += "; suspect: its reads take long";
  }
  return drive;
}

}  // namespace

StoreStatus status_of(const Core& core, const Resync& resync) {
  const View& view = core.view();
  StoreStatus status;
  status.replicas = static_cast<uint32_t>(core.replicas);
  status.write_quorum = static_cast<uint32_t>(core.quorum());
  status.relaxed = core.durability == drive::Durability::kRelaxed;
  status.corrupt_found = core.corrupt_found;
  status.corrupt_healed = core.corrupt_healed;
  status.hedged_reads = core.suspects.hedged_reads;
  const uint32_t moved = view.next ? resync.move_percent() : 0;
  std::string blocked_reason = resync.blocked_reason();
  if (!blocked_reason.empty()) blocked_reason.insert(0, "; ");
  for (const Assignment& assignment : view.current.assignments) {
    DriveStatus drive = status_of_assignment(core, assignment);
    if (assignment.role != Role::kServing) {
      describe_joining(resync.percent(assignment.instance).value_or(0), drive);
    }
    if (view.next && view.next->assignment_of(assignment.instance) == nullptr) {
      drive.leaving = true;
      drive.percent = moved;
      const auto same_slot = [&](const Assignment& p) {
        return p.member.slot == assignment.member.slot;
      };
      const bool replaced = std::ranges::any_of(view.next->assignments, same_slot);
      const std::string what =
          fmt::format("{} {} %", replaced ? "being replaced" : "draining", moved);
      drive.state = drive.in_service ? what : what + "; " + drive.state;
      drive.state += blocked_reason;
    }
    status.drives.push_back(std::move(drive));
  }
  if (view.next) {
    for (const Assignment& assignment : view.next->assignments) {
      if (view.current.assignment_of(assignment.instance) != nullptr) continue;
      DriveStatus drive = status_of_assignment(core, assignment);
      describe_joining(moved, drive);
      if (view.next->assignments.size() > view.current.assignments.size())
        drive.state += blocked_reason;
      status.drives.push_back(std::move(drive));
    }
  }
  for (const LeftOut& folder : core.left_out) {
    const auto used = [&](const DriveStatus& drive) { return drive.path == folder.path; };
    if (std::ranges::any_of(status.drives, used)) continue;
    status.drives.push_back(
        {.path = folder.path, .id = {}, .slot = {}, .state = "not used: " + folder.why});
  }
  return status;
}

}  // namespace strata::store::local
