// The paths of a drive's blob files, and the operations on these files.
#include "objstore/store/local/drive/blob_directory.h"

#include <fmt/format.h>

#include "common/base/log.h"

namespace strata::drive {

namespace {

bool is_blob_folder_name(std::string_view name) {
  return name.size() == 2 && name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

std::string BlobDirectory::blob_path(const Id128& id) const {
  const std::string hex = id.to_hex();
  return fmt::format("{}/{}/{}/{}", folder_.path(), kBlobsFolder, hex.substr(kBlobFolderDigitAt),
                     hex);
}

std::string BlobDirectory::blob_folder(uint8_t folder) const {
  return fmt::format("{}/blobs/{:02x}", folder_.path(), folder);
}

Status BlobDirectory::make_blob_folder(const Id128& id) {
  if (folder_.has_moved()) return health_.wait_for_folder();
  const std::string folder = io::parent_path(blob_path(id));
  const MutexLock lock(mutex_);
  if (folders_.contains(folder)) return {};
  // Do not create parent folders: if they are missing, the drive is gone.
  Status made = folder_.files().create_directory(folder);
  if (!made.ok() && made.error().code != Code::kAlreadyExists) return made;
  TRY(folder_.files().sync_directory(io::parent_path(folder)));
  folders_.insert(folder);
  return {};
}

Result<BlobFileWriter> BlobDirectory::create(const Id128& id) {
  TRY(health_.check());
  const Status folder = make_blob_folder(id);
  if (!folder.ok()) return health_.write_failed(folder.error());
  auto writer = BlobFileWriter::create(folder_.files(), blob_path(id), seed_, id, std::nullopt);
  if (!writer.ok()) return health_.write_failed(writer.error());
  return writer;
}

Result<BlobFileReader> BlobDirectory::open(const BlobName& blob) const {
  TRY(health_.check());
  return BlobFileReader::open(folder_.files(), blob_path(blob.id), seed_, blob.id, blob.size_bytes);
}

Result<BlobFileCheck> BlobDirectory::check(const BlobName& blob) const {
  TRY(health_.check());
  return BlobFileCheck::open(folder_.files(), blob_path(blob.id), seed_, blob.id, blob.size_bytes);
}

Result<std::vector<BlobDirectory::Entry>> BlobDirectory::list(uint8_t folder) const {
  TRY(health_.check());
  auto names = folder_.files().list(blob_folder(folder));
  std::vector<Entry> entries;
  if (!names.ok()) {
    if (names.error().code == Code::kNotFound) return entries;  // made with its first file
    return std::move(names).error();
  }
  for (std::string& name : *names) {
    const std::optional<Id128> id = Id128::from_hex(name);
    const bool ours = id || name.ends_with(kRewriteSuffix);
    if (ours) entries.push_back(Entry{.name = std::move(name), .id = id});
  }
  return entries;
}

Result<int64_t> BlobDirectory::modified_ms(uint8_t folder, const std::string& name) const {
  TRY(health_.check());
  TRY_ASSIGN(const io::FileInfo info,
             folder_.files().info(io::join_path(blob_folder(folder), name)));
  return info.modified_ms;
}

Status BlobDirectory::remove_entry(uint8_t folder, const std::string& name) {
  TRY(health_.check());
  return folder_.files().remove_file(io::join_path(blob_folder(folder), name));
}

void BlobDirectory::remove(const Id128& id) {
  if (!health_.in_service()) return;  // swept when the drive is next opened
  const Status removed = folder_.files().remove_file(blob_path(id));
  if (!removed.ok() && removed.error().code != Code::kNotFound) {
    log::warning("drive.remove", {{"path", blob_path(id)}, {"error", removed.error().to_string()}});
  }
}

Result<BlobCopy> BlobDirectory::begin_copy(const BlobName& blob) {
  TRY(health_.check());
  const Status folder = make_blob_folder(blob.id);
  if (!folder.ok()) return health_.write_failed(folder.error());
  const std::string target = blob_path(blob.id);
  const std::string fresh = target + std::string(kRewriteSuffix);
  auto writer = BlobFileWriter::create(folder_.files(), fresh, seed_, blob.id, blob.size_bytes);
  if (!writer.ok()) {
    (void)folder_.files().remove_file(fresh);  // it may have got a part of its space
    return health_.write_failed(writer.error());
  }
  return BlobCopy(folder_.files(), seed_, health_, blob, target, fresh, std::move(writer).value());
}

Status BlobDirectory::rewrite(const BlobName& blob, BlobFileReader& from) {
  TRY_ASSIGN(BlobCopy copy, begin_copy(blob));
  TRY(copy.step(from, blob.size_bytes + kRunBytesMax));
  return {};
}

Status BlobDirectory::sweep(const DriveRecords& records) {
  if (is_index_damaged(folder_.files(), folder_.path())) return {};
  const std::string blobs = io::join_path(folder_.path(), kBlobsFolder);
  TRY_ASSIGN(const std::vector<std::string> folders, folder_.files().list(blobs));
  uint64_t removed = 0;
  for (const std::string& folder : folders) {
    if (!is_blob_folder_name(folder)) continue;  // not ours
    const std::string folder_path = io::join_path(blobs, folder);
    TRY_ASSIGN(const std::vector<std::string> names, folder_.files().list(folder_path));
    for (const std::string& name : names) {
      const auto id = Id128::from_hex(name);
      if (id) {
        const Result<bool> unowned = records.is_unowned(*id);
        if (!unowned.ok() || !*unowned) continue;  // a damaged record may well own the file
      } else if (!name.ends_with(kRewriteSuffix)) {
        continue;  // not ours
      }
      TRY(folder_.files().remove_file(io::join_path(folder_path, name)));
      ++removed;
    }
  }
  if (removed > 0) log::info("drive.sweep", {{"path", folder_.path()}, {"removed", removed}});
  return {};
}

}  // namespace strata::drive
