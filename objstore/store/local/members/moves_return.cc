// Moves: returns an absent drive to service, or declares it lost.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/members/identities.h"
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

// A start may have fewer drives than a write needs, such as two of four. The others may then have
// started too, and taken the same epoch. If the returning drive has that epoch, one that is still
// absent may have the next, and would outrank every write that this return makes possible.
Status Moves::check_not_ahead(const std::string& path, size_t instance, uint64_t position) {
  const uint64_t last = core_.order.last();
  if (position > last) {
    return Error(Code::kConflict,
                 fmt::format("{} has changes that the others have not seen; restart strata, which "
                             "compares them",
                             path));
  }
  if (core_.instance(instance).drive || epoch_of(position) < epoch_of(last)) return {};
  not_ahead_.insert(instance);
  size_t opened = 0;
  bool some_unknown = false;
  for (const Assignment& other : core_.view().current.assignments) {
    if (core_.instance(other.instance).drive) {
      ++opened;
    } else if (!other.member.is_lost() && !not_ahead_.contains(other.instance)) {
      some_unknown = true;
    }
  }
  if (opened >= core_.quorum() || !some_unknown) return {};
  return Error(Code::kConflict,
               fmt::format("{} was started without the drives that serve now; bring the other "
                           "missing drives back too, or restart strata, which compares them",
                           path));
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
  const View& now = core_.view();
  const bool only_copy =
      core_.replicas == 1 && now.current.assignment_of(assignment.instance) != nullptr;
  if (!can_be_filled && !only_copy) return cannot;
  io::FileSystem& files = found.lock.files();
  if (drive::is_index_damaged(files, folder.path)) {
    TRY(drive::repair_index(files, folder.path));
  }
  // What its index held is not needed: it is filled from the others.
  if (!only_copy && drive::is_index_damaged(files, folder.path) && sound_drives_know_all(core_)) {
    TRY(drive::discard_index(files, folder.path));
  }
  const size_t number = core_.next_instance();
  const drive::Identity identity = *found.identity;
  TRY_ASSIGN(auto opened, open_drive(folder, std::move(found), identity));
  TRY_ASSIGN(const drive::DriveRecords::Position position, opened->records().position());
  TRY(check_not_ahead(folder.path, assignment.instance, position.sequence));
  const auto& earlier = core_.instance(assignment.instance).drive;
  if (only_copy && earlier && position.sequence < earlier->last_sequence()) {
    TRY(older_copy_found(folder.path, older_copy));
  }
  TRY_ASSIGN(const bool was_filling, opened->records().filling());
  if (!only_copy) TRY(opened->set_mark(drive::kFillingName, true));
  if (identity.layout != now.layout) TRY(opened->set_mark(drive::kStraysName, true));
  TRY_ASSIGN(const bool strays, opened->records().has_mark(drive::kStraysName));
  TRY(opened->change_identity(identity_of(core_, now, identity.drive)));
  core_.add_instance({folder.path, {}, std::move(opened)});
  // Its content is consistent and matches the current members, so only later changes are compared.
  const bool is_whole =
      !was_filling && !strays && !now.strays && !now.next && position.sequence > 0;
  if (is_whole) resync_.came_back(number, position.agreed);
  return replace_instance(assignment.instance, number, only_copy ? Role::kServing : Role::kJoining,
                          strays);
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
  auto after = std::make_unique<View>(before);
  const auto lose = [&](Plan& plan) {
    for (Assignment& assignment : plan.assignments) {
      if (assignment.instance == lost.instance) assignment.member.lose();
    }
  };
  ++after->layout;
  lose(after->current);
  if (after->next) lose(*after->next);
  TRY(write_identities(core_, *after, *after));
  core_.order.locked([&] { core_.set_view(std::move(after)); });
  log::warning("drive.lost",
               {{"id", lost.member.drive.to_hex()}, {"path", core_.instance(lost.instance).path}});
  return {};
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
