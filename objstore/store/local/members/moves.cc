// Validates and begins the addition, drain or replacement of a drive.
#include "objstore/store/local/members/moves.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"

namespace strata::store::local {

namespace {

// A drain must leave the others with this share of their free space unused.
constexpr uint64_t kSpareDivisor = 20;

}  // namespace

std::string Moves::called(const Assignment& assignment) const {
  return fmt::format("drive {} ({})", core_.instance(assignment.instance).path,
                     assignment.member.drive.to_hex());
}

Result<Assignment> Moves::find(const std::string& which) const {
  const View& view = core_.view();
  std::vector<Assignment> found;
  const auto search_plan = [&](const Plan& plan) {
    for (const Assignment& assignment : plan.assignments) {
      const bool by_id =
          which.size() >= kIdPrefixMin && assignment.member.drive.to_hex().starts_with(which);
      if (!by_id && core_.instance(assignment.instance).path != which) continue;
      const auto same = [&](const Assignment& p) { return p.instance == assignment.instance; };
      if (std::ranges::none_of(found, same)) found.push_back(assignment);
    }
  };
  search_plan(view.current);
  if (view.next) search_plan(*view.next);
  if (found.size() == 1) return found.front();
  if (found.empty()) {
    return Error(Code::kNotFound, fmt::format("no drive is called '{}'; `strata drive list` shows "
                                              "their paths and ids",
                                              which));
  }
  return Error(Code::kInvalidArgument,
               fmt::format("'{}' names more than one drive; give all of its id", which));
}

Status Moves::check_known_without(const Assignment& leaving) const {
  if (core_.instance(leaving.instance).in_service() || leaving.member.is_lost()) return {};
  if (core_.view().current.knows_all(core_.serving().size())) return {};
  return Error(Code::kIo,
               fmt::format("{} is not in service, and may have the only copy of what is on it: "
                           "bring it back first; if it is gone for good, `strata drive "
                           "accept-loss {}`",
                           called(leaving), leaving.member.drive.to_hex()));
}

Status Moves::check_no_move() const {
  const View& view = core_.view();
  if (view.next) {
    return Error(
        Code::kConflict,
        "another move of drives is under way; wait until `strata drive list` shows that it "
        "has ended");
  }
  for (const Assignment& assignment : view.current.assignments) {
    if (assignment.role == Role::kServing || !core_.instance(assignment.instance).in_service())
      continue;
    return Error(Code::kConflict,
                 fmt::format("{} is still joining; wait until `strata drive list` shows it in "
                             "service",
                             called(assignment)));
  }
  return {};
}

Result<drive::DriveFolder> Moves::lock_new_folder(const DriveFolderOption& folder) {
  if (!core_.can_add_instance()) {
    return Error(Code::kBusy, "drives came and went too often; restart strata");
  }
  // The path of an absent drive may be reused: it may have been emptied, or hold another disk.
  const Result<Assignment> known = find(folder.path);
  if (known.ok() && core_.instance(known->instance).in_service()) {
    return Error(Code::kAlreadyExists,
                 fmt::format("{} is a drive of this cluster already", folder.path));
  }
  if (known.ok()) TRY(close_drive(*known));
  TRY_ASSIGN(drive::DriveFolder found, drive::lock_folder(*folder.files, folder.path));
  if (!found.identity) return found;
  const drive::Identity& identity = *found.identity;
  if (identity.cluster != core_.cluster) {
    return Error(
        Code::kConflict,
        fmt::format("{} is a drive of another cluster; if its data is not needed any more, "
                    "empty the folder and try again",
                    folder.path));
  }
  if (find(identity.drive.to_hex()).ok()) {
    return Error(Code::kConflict,
                 fmt::format("{0} is drive {1} of this cluster; bring it back with `strata drive "
                             "return {0}`",
                             folder.path, identity.drive.to_hex()));
  }
  return Error(
      Code::kConflict,
      fmt::format("{} was a drive of this cluster and has left it; empty the folder to use "
                  "it again",
                  folder.path));
}

// For the instance that is added next.
Result<std::unique_ptr<drive::Drive>> Moves::open_drive(const DriveFolderOption& folder,
                                                        drive::DriveFolder found,
                                                        const drive::Identity& identity) {
  return drive::Drive::open({.files = *folder.files,
                             .path = folder.path,
                             .cache = cache_,
                             .tag = core_.next_instance(),
                             .lock = std::move(found.lock),
                             .identity = identity,
                             .durability = core_.durability,
                             .ledger = core_.ledger.get(),
                             .reserve_file_bytes_max = core_.reserve_file_bytes_max});
}

Status Moves::check_may_move(const std::vector<Assignment>& next) {
  Generations& generations = resync_.generations();
  return generations.check(begin_move(generations.record(), records_of(next)));
}

std::unique_ptr<View> Moves::plan_move(std::vector<Assignment> next) const {
  auto move = std::make_unique<View>(core_.view());
  move->next.emplace(std::move(next), core_.replicas);
  move->strays = true;
  return move;
}

Status Moves::begin_move_to(const DriveFolderOption& folder, std::vector<Assignment> next,
                            size_t number) {
  TRY(check_may_move(next));
  TRY_ASSIGN(drive::DriveFolder found, lock_new_folder(folder));
  if (next[number].member.weight == 0) {
    TRY_ASSIGN(next[number].member.weight, weight_of_folder(folder));
  }
  const Assignment coming = next[number];
  // Until the generation reaches it, the new drive knows no more than the others.
  drive::Identity identity = resync_.generations().record();
  identity.format = drive::kDriveFormat;
  identity.drive = coming.member.drive;
  identity.history = {};
  TRY(drive::write_identity(found.lock.files(), folder.path, identity));
  TRY_ASSIGN(auto opened, open_drive(folder, std::move(found), identity));
  TRY(opened->set_mark(drive::kFillingName, true));
  core_.add_instance({folder.path, {}, std::move(opened)});
  Status begun = store_move(plan_move(std::move(next)));
  if (!begun.ok()) (void)close_drive(coming);  // so that it can be unmounted, or emptied and added
  return begun;
}

Status Moves::store_move(std::unique_ptr<View> move) {
  resync_.forget_sweep();
  TRY(mark_strays(core_, *move));
  Generations& generations = resync_.generations();
  Proposal proposal = begin_move(generations.record(), records_of(move->next->assignments));
  return generations.change(std::move(proposal), std::move(move));
}

Status Moves::add(DriveFolderOption folder) {
  const MutexLock lock(resync_.members_mutex());
  TRY(check_no_move());
  std::vector<Assignment> next = core_.view().current.assignments;
  const size_t number = next.size();
  if (number >= drive::kDrivesMax) {
    return Error(Code::kOutOfRange,
                 fmt::format("a cluster has at most {} drives", drive::kDrivesMax));
  }
  const drive::MemberRecord record{.slot = core_.new_id(), .drive = core_.new_id(), .weight = 0};
  next.push_back({.member = record, .instance = core_.next_instance(), .role = Role::kJoining});
  TRY(begin_move_to(folder, std::move(next), number));
  log::info("drive.add", {{"path", folder.path}, {"id", record.drive.to_hex()}});
  return {};
}

Status Moves::replace(const std::string& which, DriveFolderOption folder) {
  const MutexLock lock(resync_.members_mutex());
  TRY(check_no_move());
  TRY_ASSIGN(const Assignment old, find(which));
  TRY(check_known_without(old));
  std::vector<Assignment> next = core_.view().current.assignments;
  const auto replaced = std::ranges::find(next, old.instance, &Assignment::instance);
  const auto number = static_cast<size_t>(replaced - next.begin());
  replaced->member.drive = core_.new_id();
  replaced->instance = core_.next_instance();
  replaced->role = Role::kJoining;
  TRY(begin_move_to(folder, std::move(next), number));
  log::info("drive.replace", {{"old", core_.instance(old.instance).path}, {"path", folder.path}});
  return {};
}

Status Moves::check_space_without(const Assignment& leaving) const {
  if (!core_.instance(leaving.instance).in_service()) return {};
  uint64_t stored = 0;
  drive::Cursor cursor = core_.drive(leaving.instance).index().cursor(drive::Table::kBlobs);
  for (cursor.seek(""); cursor.valid(); cursor.next()) {
    const auto id = drive::Id128::from_key(cursor.key());
    if (!id) continue;
    const auto blob = drive::decode_blob(core_.seed(), *id, cursor.value());
    if (blob.ok()) stored += blob->size_bytes;
  }
  // Blobs after index damage are not counted, provided that other drives can supply them.
  if (!core_.view().current.knows_all(core_.serving().size() - 1)) TRY(cursor.status());
  uint64_t free = 0;
  std::vector<drive::Drive*> counted;  // one of each filesystem
  for (const Assignment& assignment : core_.view().current.assignments) {
    if (assignment.instance == leaving.instance ||
        !core_.instance(assignment.instance).in_service())
      continue;
    drive::Drive& drive = core_.drive(assignment.instance);
    const auto shares = [&](const drive::Drive* other) {
      return other->space().share().same_filesystem(drive.space().share());
    };
    if (std::ranges::any_of(counted, shares)) continue;
    counted.push_back(&drive);
    free += drive.space().bytes_for_data();
  }
  if (stored <= free - free / kSpareDivisor) return {};
  return Error(Code::kNoSpace,
               fmt::format("{} holds {} bytes and the other drives have room for {}; add a drive "
                           "first",
                           called(leaving), stored, free));
}

Status Moves::drain(const std::string& which) {
  const MutexLock lock(resync_.members_mutex());
  TRY_ASSIGN(const Assignment leaving, find(which));
  const View& now = core_.view();
  if (now.next && now.current.assignment_of(leaving.instance) == nullptr) return give_up_move();
  TRY(check_no_move());
  if (now.current.assignments.size() <= core_.replicas) {
    return Error(Code::kConflict,
                 fmt::format("{} copies of everything need {} drives, and there are no more; add "
                             "one first, or use `strata drive replace`",
                             core_.replicas, now.current.assignments.size()));
  }
  TRY(check_known_without(leaving));
  TRY(check_space_without(leaving));
  std::vector<Assignment> next = now.current.assignments;
  std::erase_if(next, [&](const Assignment& one) { return one.instance == leaving.instance; });
  std::unique_ptr<View> move = plan_move(next);
  TRY(check_move_has_targets(*move));
  TRY(check_may_move(next));
  TRY(store_move(std::move(move)));
  log::info("drive.drain", {{"path", core_.instance(leaving.instance).path}});
  return {};
}

// Cancels the move. Data already copied is swept, and a drive that was being added leaves.
Status Moves::give_up_move() {
  const View& before = core_.view();
  auto after = std::make_unique<View>(before);
  after->next.reset();
  after->next_counted = false;
  Generations& generations = resync_.generations();
  TRY(generations.check(cancel_move(generations.record())));
  TRY(generations.change(cancel_move(generations.record()), std::move(after)));
  resync_.forget_move();
  for (const Assignment& assignment : before.next->assignments) {
    if (before.current.assignment_of(assignment.instance) == nullptr)
      resync_.close_later(assignment.instance);
  }
  log::info("drive.move_given_up");
  return {};
}

}  // namespace strata::store::local
