// Validates the drives' identities, creates a new store, and assigns folders to members.
#include "objstore/store/local/membership.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "common/base/log.h"
#include "objstore/store/local/drive/usable.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/rebuild.h"

namespace strata::store::local {

namespace {

struct Folder {
  const DriveFolderOption* option = nullptr;
  drive::DriveFolder found;
  std::optional<Error> trouble;  // why it is unusable; its identity may still be known
  const ReplicaSetOptions* options = nullptr;
};

drive::Id128 new_id(RandomSource& random) {
  drive::Id128 id;
  random.fill(id.bytes);
  return id;
}

// Whether a folder with this error is skipped like a missing drive. One that is locked, has a newer
// format or holds foreign files was given by mistake, and is not skipped.
bool is_passed_over(const Error& error) {
  return error.code != Code::kConflict && error.code != Code::kUnsupported &&
         error.reason != drive::kReasonForeignFolder;
}

Result<std::vector<Folder>> examine_folders(const ReplicaSetOptions& options) {
  std::vector<Folder> folders;
  for (const DriveFolderOption& option : options.drives) {
    Folder folder{.option = &option, .found = {}, .trouble = {}, .options = &options};
    auto found = drive::lock_folder(*option.files, option.path);
    if (found.ok()) {
      folder.found = std::move(found).value();
    } else if (is_passed_over(found.error())) {
      folder.trouble = std::move(found).error();
      auto identity = drive::read_identity(*option.files, option.path);
      if (identity.ok()) folder.found.identity = std::move(identity).value();
    } else {
      return std::move(found).error();
    }
    folders.push_back(std::move(folder));
  }
  return folders;
}

// Rejects two folders whose identities conflict.
Status check_pair(const Folder& one, const Folder& other) {
  const drive::Identity& a = *one.found.identity;
  const drive::Identity& b = *other.found.identity;
  if (a.drive == b.drive) {
    return Error(Code::kConflict, fmt::format("{} and {} are copies of the same drive; remove one "
                                              "of them from the list of drives",
                                              one.option->path, other.option->path));
  }
  if (a.cluster != b.cluster) {
    return Error(Code::kConflict,
                 fmt::format("drive {} belongs to another cluster than {}; start with the drives "
                             "of one cluster only",
                             other.option->path, one.option->path));
  }
  if (a.layout == b.layout && (a.members != b.members || a.next != b.next)) {
    return Error(Code::kConflict,
                 fmt::format("{} and {} disagree about which drives the cluster has: each was "
                             "changed without the other; leave one of them out",
                             one.option->path, other.option->path));
  }
  return {};
}

// The authoritative identity: the one with the newest list of members. nullopt when every folder is
// empty.
Result<std::optional<drive::Identity>> true_identity(const std::vector<Folder>& folders,
                                                     const ReplicaSetOptions& options) {
  const Folder* newest = nullptr;
  for (size_t i = 0; i < folders.size(); ++i) {
    if (!folders[i].found.identity) continue;
    for (size_t j = 0; j < i; ++j) {
      if (folders[j].found.identity) TRY(check_pair(folders[j], folders[i]));
    }
    if (newest == nullptr || folders[i].found.identity->layout > newest->found.identity->layout) {
      newest = &folders[i];
    }
  }
  if (newest == nullptr) return std::optional<drive::Identity>();
  const drive::Identity& identity = *newest->found.identity;
  if (options.replicas_asked && identity.replicas != options.replicas) {
    return Error(Code::kInvalidArgument,
                 fmt::format("these drives keep {} copies of everything, {} were asked for; start "
                             "with --replicas {}",
                             identity.replicas, options.replicas, identity.replicas));
  }
  return std::optional<drive::Identity>(identity);
}

Result<drive::Identity> new_cluster(const std::vector<Folder>& folders,
                                    const ReplicaSetOptions& options, RandomSource& random) {
  if (options.replicas == 0 || options.replicas > options.drives.size()) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} copies cannot be kept on {} drives; choose between 1 and {}",
                             options.replicas, options.drives.size(), options.drives.size()));
  }
  drive::Identity identity;
  identity.cluster = new_id(random);
  identity.replicas = options.replicas;
  for (const Folder& folder : folders) {
    if (folder.trouble) return *folder.trouble;
    TRY_ASSIGN(const uint64_t weight, weight_of_folder(*folder.option));
    identity.members.push_back({new_id(random), new_id(random), weight});
  }
  identity.drive = identity.members.front().drive;
  return identity;
}

void open_member(Member& member, Folder& folder, const drive::Identity& identity, size_t tag,
                 drive::IndexCache& cache) {
  member.path = folder.option->path;
  if (folder.trouble) {
    record_open_error(member, *folder.option->files, *folder.trouble);
    return;
  }
  const ReplicaSetOptions& options = *folder.options;
  auto opened = drive::Drive::open(
      drive::Drive::Setup{.files = *folder.option->files,
                          .path = folder.option->path,
                          .cache = cache,
                          .tag = tag,
                          .lock = std::move(folder.found.lock),
                          .identity = identity,
                          .durability = options.durability,
                          .ledger = options.ledger.get(),
                          .reserve_file_bytes_max = options.reserve_file_bytes_max});
  if (opened.ok()) {
    member.drive = std::move(opened).value();
    return;
  }
  folder.trouble = opened.error();
  record_open_error(member, *folder.option->files, opened.error());
}

// Whether the store's first start never finished, so that no change was ever written. A drive that
// is present but unreadable may hold changes.
bool never_served(const Members& members) {
  if (members.layout != 1) return false;
  return std::ranges::all_of(members.all, [](const Member& member) {
    if (!member.drive) return member.path.empty();
    const auto position = member.drive->records().position();
    return position.ok() && position->sequence == 0;
  });
}

void leave_out(Members& members, const Folder& folder, std::string why) {
  log::warning("drive.left_out", {{"path", folder.option->path}, {"reason", why}});
  members.left_out.push_back(
      {folder.option->path, std::move(why), folder.found.identity.has_value()});
}

// Finds each drive's slot by its id.
void assign_known_folders(Members& members, std::vector<Folder>& folders,
                          drive::IndexCache& cache) {
  const auto find = [](std::vector<Member>& list, const drive::Id128& id) {
    return std::ranges::find_if(list, [&](const Member& m) { return m.record.drive == id; });
  };
  for (Folder& folder : folders) {
    if (!folder.found.identity) continue;
    const drive::Identity identity = *folder.found.identity;
    if (const auto match = find(members.all, identity.drive); match != members.all.end()) {
      open_member(*match, folder, identity, static_cast<size_t>(match - members.all.begin()),
                  cache);
    } else if (const auto coming = find(members.incoming, identity.drive);
               coming != members.incoming.end()) {
      const auto number = static_cast<size_t>(coming - members.incoming.begin());
      open_member(*coming, folder, identity, members.all.size() + number, cache);
    } else {
      leave_out(
          members, folder,
          "it has left the cluster: it was drained or replaced, or its loss was accepted. Take "
          "it off the list of drives; to use the folder again, empty it and `strata drive "
          "add` it");
    }
  }
}

// Each opening on a full disk gives up what its drive can spare (startup_space.h). Together that
// may be enough for the drives that came first.
void reopen_with_space(Members& members, std::vector<Folder>& folders, drive::IndexCache& cache) {
  for (Folder& folder : folders) {
    if (!folder.found.identity || !folder.trouble || folder.trouble->code != Code::kNoSpace)
      continue;
    const drive::Identity identity = *folder.found.identity;
    const auto match = std::ranges::find(members.all, folder.option->path, &Member::path);
    if (match == members.all.end()) continue;
    auto found = drive::lock_folder(*folder.option->files, folder.option->path);
    if (!found.ok() || !found->identity || found->identity->drive != identity.drive) continue;
    folder.found = std::move(found).value();
    folder.trouble.reset();
    open_member(*match, folder, identity, static_cast<size_t>(match - members.all.begin()), cache);
  }
}

// Puts an empty folder into the slot of a missing member: as the same drive if nothing was ever
// written, else as a new drive, so that the missing one is refused when it comes back.
Status fill_slot(Members& members, Member& member, size_t number, Folder& folder, bool unborn,
                 drive::IndexCache& cache, RandomSource& random) {
  if (!unborn) {
    member.record.drive = new_id(random);
    ++members.layout;
  }
  const drive::Identity identity = members.identity_of(member.record.drive);
  TRY(drive::write_identity(folder.found.lock.files(), folder.option->path, identity));
  open_member(member, folder, identity, number, cache);
  // Until it has been filled it must not be authoritative.
  if (member.drive && !unborn) TRY(member.drive->set_mark(drive::kFillingName, true));
  return {};
}

// Gives empty folders the slots of missing drives.
Status assign_other_folders(Members& members, std::vector<Folder>& folders, bool fill,
                            drive::IndexCache& cache, RandomSource& random) {
  const bool unborn = never_served(members);
  size_t next = 0;
  for (Folder& folder : folders) {
    if (folder.found.identity) continue;
    while (next < members.all.size() && !members.all[next].path.empty()) ++next;
    if (next == members.all.size()) {
      leave_out(members, folder,
                folder.trouble
                    ? folder.trouble->message
                    : "it is empty, and no drive of the cluster is missing; `strata drive add` it");
      continue;
    }
    Member& member = members.all[next];
    member.path = folder.option->path;
    if (member.record.is_lost()) {
      member.state = lost_state(member.record);
    } else if (folder.trouble) {
      record_open_error(member, *folder.option->files, *folder.trouble);
    } else if ((!fill || members.replicas == 1) && !unborn) {
      member.state = fmt::format(
          "the folder is empty: mount the drive, or, if it is a new one, `strata drive replace {} "
          "{}`",
          member.record.drive.to_hex(), member.path);
    } else {
      TRY(fill_slot(members, member, next, folder, unborn, cache, random));
    }
  }
  return {};
}

// Marks these members as lost, so that the store no longer waits for them.
Status accept_losses(Members& members, const std::vector<std::string>& ids) {
  bool changed = false;
  for (const std::string& id : ids) {
    const auto is_called = [&](const Member& m) { return m.record.drive.to_hex().starts_with(id); };
    const auto named = std::ranges::count_if(members.all, is_called);
    if (id.size() < kIdPrefixMin || named > 1) {
      return Error(Code::kInvalidArgument,
                   fmt::format("'{}' does not name one drive whose loss is to be accepted; give "
                               "all of its id",
                               id));
    }
    const auto member = std::ranges::find_if(members.all, is_called);
    if (member == members.all.end() || member->record.is_lost()) continue;
    if (member->in_service()) {
      return Error(Code::kConflict,
                   fmt::format("drive {} ({}) is there, and its loss is not accepted; start "
                               "without that option",
                               member->path, member->record.drive.to_hex()));
    }
    log::warning("drive.lost", {{"id", member->record.drive.to_hex()}, {"path", member->path}});
    for (drive::MemberRecord& record : members.next) {
      if (record.drive == member->record.drive) record.lose();
    }
    member->record.lose();
    member->drive.reset();
    member->state = lost_state(member->record);
    changed = true;
  }
  if (changed) ++members.layout;
  return {};
}

// Every drive that is there gets the newest list of members.
void spread_identity(Members& members) {
  const auto spread = [&](Member& member) {
    if (!member.in_service()) return;
    const drive::Identity now = members.identity_of(member.record.drive);
    if (member.drive->identity() == now) return;
    // Members may have moved since it was here, and it may hold what is no longer its own.
    if (member.drive->identity().layout != now.layout) {
      if (!member.drive->set_mark(drive::kStraysName, true).ok()) return;
    }
    (void)member.drive->change_identity(now);  // a failure takes it out
  };
  for (Member& member : members.all) spread(member);
  for (Member& member : members.incoming) {
    spread(member);
    if (member.in_service()) (void)member.drive->set_mark(drive::kFillingName, true);
  }
}

}  // namespace

drive::Identity Members::identity_of(const drive::Id128& drive) const {
  drive::Identity identity;
  identity.cluster = cluster;
  identity.drive = drive;
  identity.replicas = replicas;
  identity.layout = layout;
  for (const Member& member : all) identity.members.push_back(member.record);
  identity.next = next;
  return identity;
}

void record_open_error(Member& member, io::FileSystem& files, const Error& error) {
  const bool passes = drive::is_transient(error, files, member.path);
  member.away = passes ? Away::kWaiting : Away::kFailed;
  // Strip the path, which is always displayed next to the state.
  const std::string called = fmt::format("drive {}: ", member.path);
  std::string_view why = error.message;
  if (why.starts_with(called)) why.remove_prefix(called.size());
  member.state = fmt::format("{}: {}", passes ? "waiting" : "cannot be opened", why);
  log::error("drive.open", {{"path", member.path}, {"error", error.to_string()}});
}

std::string lost_state(const drive::MemberRecord& record) {
  const std::string id = record.drive.to_hex().substr(0, 12);
  return fmt::format("lost: `strata drive replace {0} PATH`, or `strata drive drain {0}`", id);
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
  TRY_ASSIGN(std::vector<Folder> folders, examine_folders(options));
  TRY_ASSIGN(std::optional<drive::Identity> known, true_identity(folders, options));
  if (!known) {
    TRY_ASSIGN(known, new_cluster(folders, options, random));
  }
  Members members;
  members.cluster = known->cluster;
  members.replicas = known->replicas;
  members.layout = known->layout;
  members.next = known->next;
  const auto absent = [](const drive::MemberRecord& record) {
    return Member{.record = record,
                  .path = {},
                  .state = record.is_lost() ? lost_state(record) : "no folder of it was given",
                  .drive = nullptr};
  };
  for (const drive::MemberRecord& record : known->members) members.all.push_back(absent(record));
  for (const drive::MemberRecord& record : known->next) {
    const bool here = std::ranges::any_of(
        known->members, [&](const drive::MemberRecord& m) { return m.drive == record.drive; });
    if (!here) members.incoming.push_back(absent(record));
  }
  assign_known_folders(members, folders, cache);
  reopen_with_space(members, folders, cache);
  for (const Folder& folder : folders) {
    if (folder.trouble && folder.trouble->reason == drive::kReasonIndexNewer)
      return *folder.trouble;
  }
  TRY(accept_losses(members, options.accept_loss));
  TRY(assign_other_folders(members, folders, options.fill_empty_drives, cache, random));
  for (const std::vector<Member>* list : {&members.all, &members.incoming}) {
    for (const Member& member : *list) {
      if (member.drive) members.repaired_at_open += member.drive->repaired_at_open();
    }
  }
  rebuild_damaged(options, members, cache);
  spread_identity(members);
  return members;
}

}  // namespace strata::store::local
