// SnapshotUploads: expires idle uploads, and imports those that older releases kept in files.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/snapshot/uploads.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::seconds kUploadLook{30};

// True if another caller is working on the upload, or has ended it.
bool is_no_fault(const Error& error) {
  return error.code == Code::kNotFound || error.reason == worker::kLockTaken;
}

}  // namespace

Status SnapshotUploads::start() {
  started_ms_ = now_ms();
  return take_up_files();
}

Status SnapshotUploads::take_up_files() {
  files_left_ = false;
  const auto names = ground_.files.list(ground_.folder);
  if (!names.ok()) return names.error().code == Code::kNotFound ? Status() : names.error();
  TRY_ASSIGN(Repository * own, repository());
  for (const std::string& one : *names) {
    if (!chunks::check_snapshot_name(one).ok() || one.ends_with(io::kTemporarySuffix)) continue;
    const Status taken = take_up(*own, one);
    if (taken.ok()) continue;
    // Go on with the other uploads.
    log::warning("snapshot.upload", {{"snapshot", one}, {"error", taken.error().message}});
    files_left_ = files_left_ || taken.error().code != Code::kCorrupt;
  }
  return {};
}

Status SnapshotUploads::take_up(Repository& own, const std::string& name) {
  const std::string path = io::join_path(ground_.folder, name);
  const std::string parent_path = io::join_path(ground_.folder, "." + name + ".parent");
  TRY_ASSIGN(const ByteVector bytes, io::read_file(ground_.files, path, UploadFile::kBytesMax));
  TRY_ASSIGN(const UploadFile file, decode_upload_file(bytes));
  TRY_ASSIGN(const Lock alone, lock(name));
  TRY_ASSIGN(const bool moved, own.store().place().exists(UploadJournal::head_key(name)));
  TRY_ASSIGN(const bool made, own.store().has_manifest(name));
  if (!moved && !made) {
    UploadJournal journal(own.store().place());
    if (!file.wish.parent_id.empty()) {
      TRY_ASSIGN(const ByteVector kept,
                 io::read_file(ground_.files, parent_path, chunks::kManifestBytesMax));
      TRY_ASSIGN(const chunks::Manifest parent, chunks::decode_manifest(kept));
      TRY(journal.keep_parent(file.wish, parent));
    }
    TRY(journal.add(file.wish, file.blocks));
    const std::string head =
        encode_upload_head({.wish = file.wish, .used_ms = now_ms(), .taken_up = true});
    TRY(own.claims().renew(UploadJournal::head_key(name), as_bytes(head)));
  }
  TRY(ground_.files.remove_file(path));
  (void)ground_.files.remove_file(parent_path);
  return ground_.files.sync_directory(ground_.folder);
}

Status SnapshotUploads::end_if_forgotten(Repository& own, const std::string& name) {
  // While no server ran, no client could write.
  const auto forgotten = [this](const UploadHead& head) {
    return now_ms() - std::max(head.used_ms + head.wish.use_step_ms(), started_ms_) >
           std::chrono::milliseconds(head.wish.patience).count();
  };
  TRY_ASSIGN(const UploadHead seen, UploadJournal(own.store().place()).head(name));
  if (!seen.closing && !forgotten(seen)) return {};
  TRY_ASSIGN(const Lock alone, lock(name, {}));
  TRY_ASSIGN(const UploadHead head, unfinished(own, name));
  if (!forgotten(head)) return {};
  TRY(forget(own, head.wish));
  log::info("snapshot.upload_given_up", {{"snapshot", name}});
  ++given_up_;
  return {};
}

Result<bool> SnapshotUploads::sweep(Repository& own) {
  UploadJournal journal(own.store().place());
  const auto has_ended = [&journal](const UploadWish& owner) {
    const auto head = journal.head(owner.name);
    return head.ok() ? head->wish.id != owner.id : head.error().code == Code::kNotFound;
  };
  TRY_ASSIGN(const std::vector<UploadWish> owners, journal.owners());
  for (const UploadWish& owner : owners) {
    if (!has_ended(owner)) continue;
    // An upload that is just beginning has no head yet, but holds the lock.
    const auto alone = lock(owner.name, {});
    if (!alone.ok() || !has_ended(owner)) continue;
    TRY_ASSIGN(const bool more, journal.remove_some(owner));
    if (more) return true;
  }
  return false;
}

Result<worker::Step> SnapshotUploads::step() {
  if (files_left_) TRY(take_up_files());
  TRY_ASSIGN(Repository * own, repository());
  TRY_ASSIGN(const auto names, UploadJournal(own->store().place()).names());
  under_way_ = names.size();
  for (const std::string& name : names) {
    const Status looked = end_if_forgotten(*own, name);
    if (looked.ok() || is_no_fault(looked.error())) continue;
    log::warning("snapshot.upload", {{"snapshot", name}, {"error", looked.error().message}});
  }
  TRY_ASSIGN(const bool more, sweep(*own));
  return more ? worker::Step{.more = true} : worker::Step{.wait = kUploadLook};
}

worker::Progress SnapshotUploads::progress() const {
  worker::Progress out;
  out.unit = "uploads";
  out.findings = given_up_;
  out.note = fmt::format("{} under way", under_way_.load());
  return out;
}

}  // namespace strata::snapshot
