// A drive removes the bytes of blobs that were dropped, or that a crash left without a record.
#include <algorithm>

#include "common/base/log.h"
#include "objstore/drive/drive.h"

namespace strata::drive {

// A file that the change which dropped it may yet be lost without, and then is needed, stays. False
// when some do: their records wait for the next start.
bool Drive::free_files(const std::vector<BlobName>& blobs) {
  const auto is_file = [](const BlobName& blob) { return !blob.in_index; };
  if (std::ranges::none_of(blobs, is_file)) return true;
  if (!committer_->flush_ended(Deadline::after(kDriveAnswerMax)).ok()) return false;
  for (const BlobName& blob : blobs) {
    if (is_file(blob)) remove_blob_file(blob.id);
  }
  reserve_->refill();
  return true;
}

void Drive::free_dropped(const std::vector<BlobName>& blobs) {
  if (!blobs.empty() && free_files(blobs)) committer_->free_dropped(blobs);
}

// A look-up goes by the tables' filters and hashes, and a walk by their order: both must miss it.
Result<bool> Drive::is_unowned(const Id128& id) const {
  TRY_ASSIGN(const Index::Found found, index_->get(Table::kBlobs, id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kAbsent) return false;
  Cursor walk = index_->cursor(Table::kBlobs, Index::Keep::kCache, std::string(id.key()) + '\0');
  walk.seek(id.key());
  TRY(walk.status());
  return !walk.valid();
}

Status Drive::free_leftovers() {
  Batch batch = index_->batch();
  Cursor cursor = index_->cursor(Table::kDropped);
  for (cursor.seek(""); cursor.valid(); cursor.next()) {
    if (const auto id = Id128::from_key(cursor.key())) {
      const Result<bool> unowned = is_unowned(*id);
      if (!unowned.ok()) continue;
      if (*unowned) {
        batch.remove(Table::kData, id->key());
        remove_blob_file(*id);
      }
    }
    batch.remove(Table::kDropped, cursor.key());
  }
  // The rest is only space, and no reason to keep the drive closed.
  Status walked = cursor.status();
  if (!walked.ok() && walked.error().reason != kReasonIndexDamaged) return walked;
  if (!walked.ok()) note_index_damage(walked.error());
  return batch.empty() ? Status() : write_now(batch);
}

Status Drive::sweep() {
  if (is_index_damaged(files(), path())) return {};
  const std::string blobs = io::join_path(path(), kBlobsFolder);
  TRY_ASSIGN(const std::vector<std::string> folders, files().list(blobs));
  uint64_t removed = 0;
  for (const std::string& folder : folders) {
    const std::string folder_path = io::join_path(blobs, folder);
    TRY_ASSIGN(const std::vector<std::string> names, files().list(folder_path));
    for (const std::string& name : names) {
      const auto id = Id128::from_hex(name);
      if (id) {
        const Result<bool> unowned = is_unowned(*id);
        if (!unowned.ok() || !*unowned) continue;  // a damaged record may well own the file
      } else if (!name.ends_with(kRewriteSuffix)) {
        continue;  // not ours
      }
      TRY(files().remove_file(io::join_path(folder_path, name)));
      ++removed;
    }
  }
  if (removed > 0) log::info("drive.sweep", {{"path", path()}, {"removed", removed}});
  return {};
}

}  // namespace strata::drive
