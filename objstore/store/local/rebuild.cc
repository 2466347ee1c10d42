// Decides whether a damaged index is corrected, discarded or kept.
#include "objstore/store/local/rebuild.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/drive/drive_error.h"
#include "objstore/store/local/protocol/quorum.h"
#include "objstore/store/local/table_check.h"

namespace strata::store::local {

namespace {

io::FileSystem* files_of(const ReplicaSetOptions& options, const Member& member) {
  for (const DriveFolderOption& option : options.drives) {
    if (option.path == member.path) return option.files;
  }
  return nullptr;
}

// Whether the drive's content is consistent and readable.
bool is_good(const Member& member) {
  if (!member.in_service() || member.older_copy) return false;
  const auto filling = member.drive->records().filling();
  return filling.ok() && !*filling && member.drive->records().position().ok();
}

// Closes the drive, has `change` work on its folder, and opens it again.
template <typename Change>
Status reopen(const ReplicaSetOptions& options, Member& member, size_t tag,
              drive::IndexCache& cache, Change change) {
  io::FileSystem& files = *files_of(options, member);
  member.drive.reset();
  TRY_ASSIGN(drive::DriveFolder folder, drive::lock_folder(files, member.path));
  if (!folder.identity || folder.identity->drive != member.record.drive) {
    return Error(Code::kNotFound, "its folder is gone");
  }
  TRY(change(folder.lock.files()));
  TRY_ASSIGN(member.drive, drive::Drive::open(drive::Drive::Setup{
                               .files = files,
                               .path = member.path,
                               .cache = cache,
                               .tag = tag,
                               .lock = std::move(folder.lock),
                               .identity = *folder.identity,
                               .durability = options.durability,
                               .ledger = options.ledger.get(),
                               .reserve_file_bytes_max = options.reserve_file_bytes_max}));
  return {};
}

// Damage that shows in what recovery reads first.
Status read_first_records(const drive::Drive& drive) {
  TRY(drive.records().filling());
  TRY(drive.records().has_mark(drive::kStraysName));
  TRY(drive.records().position());
  return {};
}

std::vector<size_t> marked_members(const ReplicaSetOptions& options, Members& members) {
  std::vector<size_t> marked;
  for (size_t i = 0; i < members.all.size(); ++i) {
    Member& member = members.all[i];
    if (member.record.is_lost()) continue;  // its folder, if there is one, is not a member's
    if (member.older_copy && members.replicas == 1) continue;
    io::FileSystem* const files = files_of(options, member);
    if (member.in_service()) {
      const Status read = read_first_records(*member.drive);
      if (!read.ok()) member.drive->mark_index_damaged(read.error());
    }
    if (files != nullptr && drive::is_index_damaged(*files, member.path)) marked.push_back(i);
  }
  return marked;
}

// Whether the other drives have every change that succeeded, and can supply it.
bool others_have_everything(Members& members, const std::vector<size_t>& marked) {
  size_t sound = 0;
  for (size_t i = 0; i < members.all.size(); ++i) {
    Member& member = members.all[i];
    if (member.record.is_lost() || std::ranges::count(marked, i) > 0) continue;
    if (is_good(member) && is_sound(*member.drive)) ++sound;
  }
  return is_read_quorum(sound, members.all.size() - sound, members.replicas);
}

void repair_in_place(const ReplicaSetOptions& options, Members& members, size_t number,
                     drive::IndexCache& cache) {
  Member& member = members.all[number];
  const Status opened =
      reopen(options, member, number, cache, [&](io::FileSystem& files) -> Status {
        TRY_ASSIGN(const size_t bits, drive::repair_index(files, member.path));
        members.repaired_at_open += bits;
        return {};
      });
  if (opened.ok()) return;
  record_open_error(member, *files_of(options, member), opened.error());
  if (opened.error().reason != drive::kReasonIndexDamaged) return;
  member.state +=
      fmt::format(" (`strata drive salvage {} NEW-PATH` copies what can be read)", member.path);
}

void rebuild(const ReplicaSetOptions& options, Members& members, size_t number,
             drive::IndexCache& cache) {
  Member& member = members.all[number];
  log::warning("drive.rebuild", {{"path", member.path}});
  Status rebuilt = reopen(options, member, number, cache, [&](io::FileSystem& files) {
    return drive::discard_index(files, member.path);
  });
  if (rebuilt.ok()) rebuilt = member.drive->set_mark(drive::kFillingName, true);
  if (rebuilt.ok()) {
    ++members.rebuilt;
    return;
  }
  member.drive.reset();
  const Error error = rebuilt.error().with_context("its damaged index cannot be made anew");
  record_open_error(member, *files_of(options, member), drive::with_drive_path(error, member.path));
}

}  // namespace

void rebuild_damaged(const ReplicaSetOptions& options, Members& members, drive::IndexCache& cache) {
  // The mark rests on a single read, so an index that the repair finds good is kept.
  for (const size_t number : marked_members(options, members)) {
    repair_in_place(options, members, number, cache);
  }
  const std::vector<size_t> marked = marked_members(options, members);
  if (marked.empty() || !others_have_everything(members, marked)) return;
  for (const size_t number : marked) rebuild(options, members, number, cache);
}

}  // namespace strata::store::local
