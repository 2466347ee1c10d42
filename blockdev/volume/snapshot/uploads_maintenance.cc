// SnapshotUploads: expires idle uploads, and imports those that older releases kept in files.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/snapshot/uploads.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::seconds kUploadScanInterval{30};

// True if another caller is working on the upload, or has ended it.
bool is_no_fault(const Error& error) {
  return error.code == Code::kNotFound || error.reason == worker::kLockTaken;
}

}  // namespace

Status SnapshotUploads::start() {
  started_ms_ = now_ms();
  return import_files();
}

Status SnapshotUploads::import_files() {
  files_left_ = false;
  const auto names = deps_.files.list(deps_.folder);
  if (!names.ok()) return names.error().code == Code::kNotFound ? Status() : names.error();
  TRY_ASSIGN(Repository * own, repository());
  for (const std::string& one : *names) {
    if (!repository::check_snapshot_name(one).ok() || one.ends_with(io::kTemporarySuffix)) continue;
    const Status taken = import_file(*own, one);
    if (taken.ok()) continue;
    // Go on with the other uploads.
    log::warning("snapshot.upload", {{"snapshot", one}, {"error", taken.error().message}});
    files_left_ = files_left_ || taken.error().code != Code::kCorrupt;
  }
  return {};
}

Status SnapshotUploads::import_file(Repository& own, const std::string& name) {
  const std::string path = io::join_path(deps_.folder, name);
  const std::string parent_path = io::join_path(deps_.folder, "." + name + ".parent");
  TRY_ASSIGN(const ByteVector bytes, io::read_file(deps_.files, path, UploadFile::kBytesMax));
  TRY_ASSIGN(const UploadFile file, decode_upload_file(bytes));
  TRY_ASSIGN(const Lock alone, lock(name));
  TRY_ASSIGN(const bool moved, own.store().backend().exists(UploadJournal::head_key(name)));
  TRY_ASSIGN(const bool made, own.store().has_manifest(name));
  if (!moved && !made) {
    UploadJournal journal(own.store().backend());
    if (!file.spec.parent_id.empty()) {
      TRY_ASSIGN(const ByteVector kept,
                 io::read_file(deps_.files, parent_path, repository::kManifestBytesMax));
      TRY_ASSIGN(const repository::Manifest parent, repository::decode_manifest(kept));
      TRY(journal.keep_parent(file.spec, parent));
    }
    TRY(journal.add(file.spec, file.blocks));
    const std::string head =
        encode_upload_head({.spec = file.spec, .used_ms = now_ms(), .imported = true});
    TRY(own.claims().renew(UploadJournal::head_key(name), as_bytes(head)));
  }
  TRY(deps_.files.remove_file(path));
  (void)deps_.files.remove_file(parent_path);
  return deps_.files.sync_directory(deps_.folder);
}

Status SnapshotUploads::expire_if_idle(Repository& own, const std::string& name) {
  // Idle time counts from this server's start at the earliest: no client could write before.
  const auto forgotten = [this](const UploadHead& head) {
    return now_ms() - std::max(head.used_ms + head.spec.use_step_ms(), started_ms_) >
           std::chrono::milliseconds(head.spec.timeout).count();
  };
  TRY_ASSIGN(const UploadHead seen, UploadJournal(own.store().backend()).head(name));
  if (!seen.closing && !forgotten(seen)) return {};
  TRY_ASSIGN(const Lock alone, lock(name, {}));
  TRY_ASSIGN(const UploadHead head, unfinished(own, name));
  if (!forgotten(head)) return {};
  TRY(forget(own, head.spec));
  log::info("snapshot.upload_given_up", {{"snapshot", name}});
  ++given_up_;
  return {};
}

Result<bool> SnapshotUploads::sweep(Repository& own) {
  UploadJournal journal(own.store().backend());
  const auto has_ended = [&journal](const UploadSpec& owner) {
    const auto head = journal.head(owner.name);
    return head.ok() ? head->spec.id != owner.id : head.error().code == Code::kNotFound;
  };
  TRY_ASSIGN(const std::vector<UploadSpec> owners, journal.owners());
  for (const UploadSpec& owner : owners) {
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
  if (files_left_) TRY(import_files());
  TRY_ASSIGN(Repository * own, repository());
  TRY_ASSIGN(const auto names, UploadJournal(own->store().backend()).names());
  in_progress_ = names.size();
  for (const std::string& name : names) {
    const Status looked = expire_if_idle(*own, name);
    if (looked.ok() || is_no_fault(looked.error())) continue;
    log::warning("snapshot.upload", {{"snapshot", name}, {"error", looked.error().message}});
  }
  TRY_ASSIGN(const bool more, sweep(*own));
  return more ? worker::Step{.more = true} : worker::Step{.wait = kUploadScanInterval};
}

worker::Progress SnapshotUploads::progress() const {
  worker::Progress out;
  out.unit = "uploads";
  out.findings = given_up_;
  out.note = fmt::format("{} under way", in_progress_.load());
  return out;
}

}  // namespace strata::snapshot
