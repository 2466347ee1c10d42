// Moves: returns an absent drive to service, or declares it lost.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/drive_log.h"
#include "objstore/store/local/members/moves.h"
#include "objstore/store/local/table_check.h"

namespace strata::store::local {

namespace {
constexpr Duration kReturnedCloseWait = std::chrono::seconds(10);

bool sound_drives_know_all(Core& core) {
  size_t sound = 0;
  return std::ranges::any_of(core.serving(), [&](size_t instance) {
    return is_sound(core.drive(instance)) && core.view().current.knows_all(++sound);
  });
}

Error empty_folder_error(const std::string& path) {
  return Error(Code::kNotFound,
               fmt::format("{0} is empty or missing: mount the drive, or, if this is a new one, "
                           "`strata drive replace OLD {0}`",
                           path));
}

// Call it before lock_folder, which would create the folder and a lock file in it.
Status check_not_empty(const DriveFolderOption& folder) {
  const auto names = folder.files->list(folder.path);
  const bool empty = names.ok() ? names->empty() : names.error().code == Code::kNotFound;
  if (empty) return empty_folder_error(folder.path);
  return {};
}

Status older_copy_found(const std::string& path, Moves::OlderCopy older_copy) {
  if (older_copy == Moves::OlderCopy::kAccept) {
    log::warning("drive.older_copy", {{"path", path}, {"effect", "later changes are lost"}});
    return {};
  }
  return Error(
      Code::kConflict, kReasonOlderCopy,
      fmt::format("{0} is an older copy of its drive; put the newest folder there, or give "
                  "up the later changes with `strata drive return {0}`",
                  path));
}

Error other_history_error(const std::string& path) {
  return Error(
      Code::kConflict, kReasonOtherHistory,
      fmt::format("{} has changes that the others have not seen, and is left as it is. Give them "
                  "up with `strata drive replace`, or restart strata: that takes them if the "
                  "others could only serve reads, and otherwise is refused until you choose a side",
                  path));
}

}  // namespace

Result<Assignment> Moves::assignment_of_returned(const DriveFolderOption& folder,
                                                 const drive::DriveFolder& found) const {
  if (!found.identity) return empty_folder_error(folder.path);
  if (found.identity->cluster != core_.cluster) {
    return Error(Code::kConflict, fmt::format("{} is a drive of another cluster", folder.path));
  }
  Result<Assignment> assignment = find(found.identity->drive.to_hex());
  if (!assignment.ok()) {
    return Error(Code::kConflict,
                 fmt::format("{0} has left this cluster: it was drained or replaced, or its loss "
                             "was accepted; to use the folder again, empty it and `strata drive "
                             "add {0}`",
                             folder.path));
  }
  if (core_.instance(assignment->instance).in_service()) {
    return Error(Code::kConflict, fmt::format("{} is a copy of {}, which is in service",
                                              folder.path, called(*assignment)));
  }
  return assignment;
}

// Replaces the view first, so that a commit that saw the drive in service cannot submit to it.
Status Moves::close_drive(const Assignment& assignment) {
  if (!core_.instance(assignment.instance).drive) return {};
  core_.order.locked([&] { core_.set_view(std::make_unique<View>(core_.view())); });
  const Status closed = core_.drive(assignment.instance)
                            .close("its folder is used anew", Deadline::after(kReturnedCloseWait));
  if (closed.ok()) return {};
  return closed.error().with_context(
      called(assignment) + " does not let go of its folder; try again, or restart strata");
}

Status Moves::close_drives_at(const DriveFolderOption& folder) {
  if (const Result<Assignment> named = find(folder.path); named.ok()) TRY(close_drive(*named));
  const auto identity = drive::read_identity(*folder.files, folder.path);
  if (!identity.ok()) return {};
  const Result<Assignment> moved = find(identity->drive.to_hex());
  if (!moved.ok() || core_.instance(moved->instance).in_service()) return {};
  return close_drive(*moved);
}

Status Moves::check_history(const std::string& path, const drive::Identity& identity) {
  const MutexLock lock(resync_.members_mutex());
  if (resync_.generations().kinship_of(identity) != Kinship::kOtherHistory) return {};
  return other_history_error(path);
}

Status Moves::readmit(const DriveFolderOption& folder, drive::DriveFolder found,
                      const Assignment& assignment, OlderCopy older_copy) {
  Generations& generations = resync_.generations();
  const View& now = core_.view();
  const bool only_copy =
      core_.replicas == 1 && now.current.assignment_of(assignment.instance) != nullptr;
  const drive::Identity identity = *found.identity;
  const Kinship kinship = generations.kinship_of(identity);
  if (kinship == Kinship::kOtherHistory) return other_history_error(folder.path);
  TRY(generations.check_admits(identity.drive));
  const bool is_older = kinship == Kinship::kOlderCopy;
  if (only_copy && is_older) TRY(older_copy_found(folder.path, older_copy));
  io::FileSystem& files = found.lock.files();
  if (drive::is_index_damaged(files, folder.path)) {
    TRY(drive::repair_index(files, folder.path));
  }
  // What its index held is not needed: it is filled from the others.
  if (!only_copy && drive::is_index_damaged(files, folder.path) && sound_drives_know_all(core_)) {
    TRY(drive::discard_index(files, folder.path));
  }
  const size_t number = core_.next_instance();
  TRY_ASSIGN(auto opened, open_drive(folder, std::move(found), identity));
  TRY_ASSIGN(const drive::DriveRecords::Position position, opened->records().position());
  if (position.sequence > core_.order.last() ||
      has_diverged(*opened, generations.record(), !generations.has_epoch())) {
    return other_history_error(folder.path);
  }
  TRY(opened->health().check());
  const auto& earlier = core_.instance(assignment.instance).drive;
  if (only_copy && !is_older && earlier && position.sequence < earlier->last_sequence()) {
    TRY(older_copy_found(folder.path, older_copy));
  }
  TRY_ASSIGN(const bool was_filling, opened->records().filling());
  if (!only_copy) TRY(opened->set_mark(drive::kFillingName, true));
  TRY(mark_strays_if_moved(*opened, generations.record()));
  TRY_ASSIGN(const bool strays, opened->records().has_mark(drive::kStraysName));
  TRY(generations.admit(*opened));
  core_.add_instance({folder.path, {}, std::move(opened)});
  // Its content is consistent and matches the current members, so only later changes are compared.
  const bool is_whole =
      !was_filling && !strays && !now.strays && !now.next && position.sequence > 0;
  if (is_whole) resync_.came_back(number, position.agreed);
  return replace_instance(assignment.instance, number, only_copy ? Role::kServing : Role::kJoining,
                          strays);
}

Status Moves::bring_back(const DriveFolderOption& folder, OlderCopy older_copy) {
  const MutexLock lock(resync_.members_mutex());
  const Result<Assignment> named = find(folder.path);
  if (named.ok() && core_.instance(named->instance).in_service()) {
    const View& view = core_.view();
    const bool leaves = view.next && view.next->assignment_of(named->instance) == nullptr;
    if (leaves) return give_up_move();
    return Error(Code::kAlreadyExists, fmt::format("{} is in service", called(*named)));
  }
  if (!core_.can_add_instance()) {
    return Error(Code::kBusy, "drives came and went too often; restart strata");
  }
  // Its sources must hold all data, or the join would wait forever.
  const bool can_be_filled = core_.view().current.knows_all(core_.serving().size());
  Error cannot(Code::kConflict,
               fmt::format("too many drives are out of service to bring {} up to date; "
                           "restart strata, which compares all of them",
                           folder.path));
  if (!can_be_filled && core_.replicas > 1) return cannot;
  TRY(close_drives_at(folder));
  TRY(check_not_empty(folder));
  TRY_ASSIGN(drive::DriveFolder found, drive::lock_folder(*folder.files, folder.path));
  TRY_ASSIGN(const Assignment assignment, assignment_of_returned(folder, found));
  // With one copy a member needs no sources, but a drive that is on its way in does.
  if (!can_be_filled && core_.view().current.assignment_of(assignment.instance) == nullptr) {
    return cannot;
  }
  return readmit(folder, std::move(found), assignment, older_copy);
}

Status Moves::accept_loss(const std::string& which) {
  const MutexLock lock(resync_.members_mutex());
  TRY_ASSIGN(const Assignment lost, find(which));
  const View& before = core_.view();
  if (lost.member.is_lost()) return {};
  if (core_.instance(lost.instance).in_service()) {
    if (resync_.accept_unreadable(lost.instance)) return {};
    if (const std::string blocked_reason = resync_.blocked_reason(); !blocked_reason.empty()) {
      return Error(Code::kConflict, "accepting a loss would not help: " + blocked_reason);
    }
    return Error(Code::kConflict, fmt::format("{} is in service: `strata drive drain` or `replace` "
                                              "it, and nothing is lost",
                                              called(lost)));
  }
  if (before.current.assignment_of(lost.instance) == nullptr) {
    return Error(Code::kConflict,
                 fmt::format("{} was only on its way in, and nothing is lost with it: `strata "
                             "drive drain` it",
                             called(lost)));
  }
  Generations& generations = resync_.generations();
  Proposal proposal = keep_members(generations.record());
  give_up(proposal, lost.member.drive);
  TRY(generations.check(proposal));
  return generations.change(std::move(proposal), std::make_unique<View>(before));
}

Status Moves::replace_instance(size_t old_instance, size_t new_instance, Role role, bool strays) {
  auto view = std::make_unique<View>(core_.view());
  const auto replace_instance = [&](Plan& plan) {
    for (Assignment& assignment : plan.assignments) {
      if (assignment.instance != old_instance) continue;
      assignment.instance = new_instance;
      assignment.role = role;
    }
  };
  replace_instance(view->current);
  if (view->next) replace_instance(*view->next);
  view->strays = view->strays || strays;
  core_.order.locked([&] { core_.set_view(std::move(view)); });
  log::info("drive.return", {{"path", core_.instance(new_instance).path}});
  return {};
}

}  // namespace strata::store::local
