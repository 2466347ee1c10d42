// Creates a new store, assigns folders to members, opens their drives, and applies accepted losses.
#include "objstore/store/local/membership.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "common/base/log.h"
#include "objstore/store/local/drive/drive_error.h"
#include "objstore/store/local/drive/usable.h"
#include "objstore/store/local/drive_log.h"
#include "objstore/store/local/given_folders.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/protocol/loss.h"
#include "objstore/store/local/rebuild.h"

namespace strata::store::local {

namespace {

drive::Id128 new_id(RandomSource& random) {
  drive::Id128 id;
  random.fill(id.bytes);
  return id;
}

Result<drive::Identity> new_cluster(const std::vector<GivenFolder>& folders,
                                    const ReplicaSetOptions& options, RandomSource& random) {
  if (options.replicas == 0 || options.replicas > options.drives.size()) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} copies cannot be kept on {} drives; choose between 1 and {}",
                             options.replicas, options.drives.size(), options.drives.size()));
  }
  drive::Identity identity;
  identity.cluster = new_id(random);
  identity.replicas = options.replicas;
  for (const GivenFolder& folder : folders) {
    if (folder.trouble) return *folder.trouble;
    TRY_ASSIGN(const uint64_t weight, weight_of_folder(*folder.option));
    identity.members.push_back({new_id(random), new_id(random), weight});
  }
  return identity;
}

// The drives of the record's lists that `--accept-loss` names.
Result<std::vector<drive::Id128>> named_drives(const drive::Identity& record,
                                               const ReplicaSetOptions& options) {
  std::vector<drive::Id128> named;
  for (const std::string& id : options.accept_loss) {
    std::set<drive::Id128> matches;
    for (const std::vector<drive::MemberRecord>* list : {&record.members, &record.next}) {
      for (const drive::MemberRecord& member : *list) {
        if (!member.is_lost() && member.drive.to_hex().starts_with(id))
          matches.insert(member.drive);
      }
    }
    if (id.size() < kIdPrefixMin || matches.size() > 1) {
      return Error(Code::kInvalidArgument,
                   fmt::format("'{}' does not name one drive whose loss is to be accepted; give "
                               "all of its id",
                               id));
    }
    // No error: the option may stay in a service's settings after the loss is recorded.
    if (matches.empty()) {
      log::warning("drive.loss_ignored",
                   {{"id", id}, {"note", "no member has this id: it is mistyped, or has left"}});
    }
    named.insert(named.end(), matches.begin(), matches.end());
  }
  return named;
}

std::vector<drive::Id128> found_drives(const std::vector<GivenFolder>& folders) {
  std::vector<drive::Id128> found;
  for (const GivenFolder& folder : folders) {
    if (!folder.trouble && folder.found.identity) found.push_back(folder.found.identity->drive);
  }
  return found;
}

// The members of the proposal, none of which has a drive yet.
Members absent_members(Proposal proposal) {
  Members members;
  members.proposal = std::move(proposal);
  const drive::Identity& record = members.proposal.record;
  members.replicas = record.replicas;
  const auto absent = [](const drive::MemberRecord& member) {
    return Member{.record = member,
                  .path = {},
                  .state = member.is_lost() ? lost_state(member) : "no folder of it was given",
                  .drive = nullptr};
  };
  for (const drive::MemberRecord& member : record.members) members.all.push_back(absent(member));
  for (const drive::MemberRecord& member : record.next) {
    const auto same = std::ranges::find(record.members, member.drive, &drive::MemberRecord::drive);
    if (same == record.members.end()) members.incoming.push_back(absent(member));
  }
  return members;
}

// Why the folder of a drive that is no member is not used.
std::string left_state(const drive::Identity& identity) {
  // With one copy, a folder that does not know of its leaving can serve alone.
  const bool may_have_served = identity.replicas == 1 && identity.is_member();
  return fmt::format(
      "it has left the cluster: it was drained or replaced, or its loss was accepted. {}Take it "
      "off "
      "the list of drives; to use the folder again, empty it and `strata drive add` it",
      may_have_served ? "It may hold objects that the others lack. " : "");
}

// The given folders and the members, while they are matched.
class MemberOpener {
 public:
  MemberOpener(const ReplicaSetOptions& options, std::vector<GivenFolder>& folders,
               Members& members, drive::IndexCache& cache)
      : options_(options), folders_(folders), members_(members), cache_(cache) {}

  void assign_known_folders();
  void reopen_with_space();
  [[nodiscard]] Status check_logs();
  [[nodiscard]] Status give_up_named(DriveIds named);
  [[nodiscard]] Status assign_empty_folders();

 private:
  // Null for a drive that has left.
  [[nodiscard]] Member* member_of(const drive::Id128& drive);
  void open(Member& member, GivenFolder& folder, const drive::Identity& identity);
  void leave_out(const GivenFolder& folder, std::string why);
  [[nodiscard]] bool has_never_served() const;

  const ReplicaSetOptions& options_;
  std::vector<GivenFolder>& folders_;
  Members& members_;
  drive::IndexCache& cache_;
};

Member* MemberOpener::member_of(const drive::Id128& drive) {
  for (std::vector<Member>* list : {&members_.all, &members_.incoming}) {
    for (Member& member : *list) {
      if (member.record.drive == drive) return &member;
    }
  }
  return nullptr;
}

void MemberOpener::open(Member& member, GivenFolder& folder, const drive::Identity& identity) {
  member.path = folder.option->path;
  if (folder.trouble) {
    record_open_error(member, *folder.option->files, *folder.trouble);
    return;
  }
  // A move brings at most one drive, whose instance follows those of the members.
  const auto number = std::ranges::find(members_.all, member.record, &Member::record);
  auto opened = drive::Drive::open(
      drive::Drive::Setup{.files = *folder.option->files,
                          .path = folder.option->path,
                          .cache = cache_,
                          .tag = static_cast<size_t>(number - members_.all.begin()),
                          .lock = std::move(folder.found.lock),
                          .identity = identity,
                          .durability = options_.durability,
                          .ledger = options_.ledger.get(),
                          .reserve_file_bytes_max = options_.reserve_file_bytes_max});
  if (opened.ok()) {
    member.drive = std::move(opened).value();
    return;
  }
  folder.trouble = opened.error();
  record_open_error(member, *folder.option->files, opened.error());
}

void MemberOpener::leave_out(const GivenFolder& folder, std::string why) {
  log::warning("drive.left_out", {{"path", folder.option->path}, {"reason", why}});
  members_.left_out.push_back(
      {folder.option->path, std::move(why), folder.found.identity.has_value()});
}

void MemberOpener::assign_known_folders() {
  for (GivenFolder& folder : folders_) {
    if (!folder.found.identity) continue;
    const drive::Identity& identity = *folder.found.identity;
    Member* const member = member_of(identity.drive);
    if (member == nullptr) {
      leave_out(folder, left_state(identity));
      continue;
    }
    member->path = folder.option->path;
    if (folder.kinship == Kinship::kGivenUp) {
      member->state = "it has another history";
      continue;
    }
    if (folder.kinship == Kinship::kOlderCopy) {
      const bool accepted = is_loss_accepted(options_, identity.drive);
      log::warning("drive.older_copy", {{"path", member->path},
                                        {"effect", accepted ? "its newest folder is not waited for"
                                                            : "it does not count"}});
      member->accepted_copy = accepted;
      member->older_copy = !accepted || members_.replicas > 1;
    }
    // Nothing could bring the only copy up to date.
    if (member->older_copy && members_.replicas == 1) {
      member->state = older_copy_state(member->record);
    } else {
      open(*member, folder, identity);
    }
  }
}

// Each opening on a full disk gives up what its drive can spare (startup_space.h). Together that
// may be enough for the drives that came first.
void MemberOpener::reopen_with_space() {
  for (GivenFolder& folder : folders_) {
    if (!folder.found.identity || !folder.trouble || folder.trouble->code != Code::kNoSpace)
      continue;
    const drive::Identity identity = *folder.found.identity;
    const auto match = std::ranges::find(members_.all, folder.option->path, &Member::path);
    if (match == members_.all.end() || folder.kinship == Kinship::kGivenUp) continue;
    if (match->older_copy && members_.replicas == 1) continue;
    auto found = drive::lock_folder(*folder.option->files, folder.option->path);
    if (!found.ok() || !found->identity || found->identity->drive != identity.drive) continue;
    folder.found = std::move(found).value();
    folder.trouble.reset();
    open(*match, folder, identity);
  }
}

// Some histories show only in a drive's log.
Status MemberOpener::check_logs() {
  bool refused = false;
  for (GivenFolder& folder : folders_) {
    const auto& identity = folder.found.identity;
    Member* const member = identity ? member_of(identity->drive) : nullptr;
    if (member == nullptr || !member->in_service() || folder.log_checked) continue;
    folder.log_checked = true;
    if (!has_diverged(*member->drive, members_.proposal.record)) continue;
    folder.kinship = Kinship::kOtherHistory;
    refused = true;
  }
  return refused ? two_histories(folders_) : Status();
}

// Declares the named members lost, so that the store no longer waits for them.
Status MemberOpener::give_up_named(DriveIds named) {
  std::vector<drive::Id128> in_service;
  std::vector<drive::Id128> older;
  for (const drive::Id128& drive : named) {
    const Member* const member = member_of(drive);
    if (member == nullptr || !member->in_service()) continue;
    in_service.push_back(drive);
    if (member->accepted_copy) older.push_back(drive);
  }
  if (const auto mistaken = accept_losses(members_.proposal, named, in_service, older)) {
    return Error(Code::kConflict,
                 fmt::format("drive {} ({}) is there, and its loss is not accepted; start "
                             "without that option",
                             member_of(*mistaken)->path, mistaken->to_hex()));
  }
  members_.apply_losses();
  return {};
}

// Whether the store's first start never finished, so that no change was ever written. A drive that
// is present but unreadable may hold changes.
bool MemberOpener::has_never_served() const {
  const drive::Identity& record = members_.proposal.record;
  if (record.layout != 1 || record.history.generation.number > 0) return false;
  return std::ranges::all_of(members_.all, [](const Member& member) {
    if (!member.drive) return member.path.empty();
    const auto position = member.drive->records().position();
    return position.ok() && position->sequence == 0;
  });
}

// Empty folders stand for the missing drives. They become these drives only in a new store: a
// folder may be empty because nothing is mounted there.
Status MemberOpener::assign_empty_folders() {
  const bool unborn = has_never_served();
  auto member = members_.all.begin();
  for (GivenFolder& folder : folders_) {
    if (folder.found.identity) continue;
    while (member != members_.all.end() && !member->path.empty()) ++member;
    if (member == members_.all.end()) {
      leave_out(folder,
                folder.trouble
                    ? folder.trouble->message
                    : "it is empty, and no drive of the cluster is missing; `strata drive add` it");
      continue;
    }
    member->path = folder.option->path;
    if (member->record.is_lost()) continue;
    if (folder.trouble) {
      record_open_error(*member, *folder.option->files, *folder.trouble);
    } else if (unborn) {
      drive::Identity identity = members_.proposal.record;
      identity.drive = member->record.drive;
      TRY(drive::write_identity(folder.found.lock.files(), member->path, identity));
      open(*member, folder, identity);
    } else {
      member->state = fmt::format(
          "the folder is empty: mount the drive, or, if it is a new one, `strata drive replace {} "
          "{}`",
          member->record.drive.to_hex(), member->path);
    }
  }
  return {};
}

Result<Members> open_given(const ReplicaSetOptions& options, drive::IndexCache& cache,
                           RandomSource& random, bool gives_up) {
  TRY_ASSIGN(std::vector<GivenFolder> folders, lock_folders(options));
  TRY_ASSIGN(std::optional<drive::Identity> record, find_record(folders, options, gives_up));
  const bool is_new = !record;
  if (is_new) {
    TRY_ASSIGN(record, new_cluster(folders, options, random));
  }
  TRY_ASSIGN(const std::vector<drive::Id128> named, named_drives(*record, options));
  Members members = absent_members(start_proposal(*record, named, found_drives(folders)));
  members.is_new = is_new;
  members.generation_id = is_new ? 0 : random.next_u64();
  MemberOpener opener(options, folders, members, cache);
  opener.assign_known_folders();
  opener.reopen_with_space();
  for (const GivenFolder& folder : folders) {
    if (folder.trouble && folder.trouble->reason == drive::kReasonIndexNewer)
      return *folder.trouble;
  }
  TRY(opener.check_logs());
  TRY(opener.give_up_named(named));
  TRY(opener.assign_empty_folders());
  for (const std::vector<Member>* list : {&members.all, &members.incoming}) {
    for (const Member& member : *list) {
      if (member.drive) members.repaired_at_open += member.drive->repaired_at_open();
    }
  }
  rebuild_damaged(options, members, cache);
  TRY(opener.check_logs());  // of the drives that opened only after a repair
  return members;
}

}  // namespace

void Members::apply_losses() {
  const drive::Identity& record = proposal.record;
  const auto note = [this](const Member& member) {
    given_up.push_back({member.record.drive, member.path});
  };
  for (size_t i = 0; i < all.size(); ++i) {
    if (all[i].record == record.members[i]) continue;
    note(all[i]);
    all[i].record = record.members[i];
    all[i].drive.reset();
    all[i].state = lost_state(all[i].record);
  }
  if (!record.next.empty()) return;
  std::ranges::for_each(incoming, note);
  incoming.clear();
}

void record_open_error(Member& member, io::FileSystem& files, const Error& error) {
  const bool passes = drive::is_transient(error, files, member.path);
  member.away = passes ? Away::kWaiting : Away::kFailed;
  // The path is always displayed next to the state.
  const std::string* const without_path = error.find(drive::kMessageWithoutPath);
  const std::string& why = without_path != nullptr ? *without_path : error.message;
  member.state = fmt::format("{}: {}", passes ? "waiting" : "cannot be opened", why);
  log::error("drive.open", {{"path", member.path}, {"error", error.to_string()}});
}

std::string lost_state(const drive::MemberRecord& record) {
  const std::string id = record.drive.to_hex().substr(0, 12);
  return fmt::format("lost: `strata drive replace {0} PATH`, or `strata drive drain {0}`", id);
}

std::string older_copy_state(const drive::MemberRecord& record) {
  return fmt::format(
      "an older copy of its drive: put the newest folder there, or give up its later writes and "
      "deletions by starting once with `--accept-loss {}`",
      record.drive.to_hex().substr(0, 12));
}

Result<uint64_t> weight_of_folder(const DriveFolderOption& folder) {
  TRY_ASSIGN(const io::Space space, folder.files->space(folder.path));
  return weight_of_capacity(space.capacity_bytes);
}

Result<Members> open_members(const ReplicaSetOptions& options, drive::IndexCache& cache,
                             RandomSource& random) {
  if (options.drives.empty() || options.drives.size() > drive::kDrivesMax) {
    return Error(Code::kInvalidArgument,
                 fmt::format("between 1 and {} drives are needed", drive::kDrivesMax));
  }
  Result<Members> all = open_given(options, cache, random, /*gives_up=*/false);
  if (all.ok() || all.error().reason != kReasonOtherHistory || options.accept_loss.empty()) {
    return all;
  }
  Result<Members> one_side = open_given(options, cache, random, /*gives_up=*/true);
  if (!one_side.ok() && one_side.error().reason == kReasonOtherHistory) return all;
  return one_side;
}

}  // namespace strata::store::local
