// Checks and locks both folders, runs the survey and the copy, and writes the new identity.
#include "objstore/services/salvage/salvage.h"

#include <fmt/format.h>
#include <sys/file.h>

#include <cerrno>

#include "common/runtime/io/read_only_file_system.h"
#include "objstore/services/salvage/drive_copy.h"
#include "objstore/store/local/drive/corrected_file_system.h"
#include "objstore/store/local/drive/drive.h"
#include "objstore/store/local/drive/flipped_bits.h"

namespace strata::salvage {

namespace {

constexpr std::string_view kTracesFolder = "salvage.tmp";

// Locks servers out of the old drive for this object's lifetime.
struct OldLock {
  std::unique_ptr<io::File> file;
  std::unique_ptr<io::FileLock> lock;
};

// Avoids FileSystem::lock, which would create the file and needs write permission.
Result<OldLock> lock_old_drive(io::FileSystem& files, const std::string& drive) {
  const std::string path = io::join_path(drive, "lock");
  Error in_use(Code::kConflict,
               fmt::format("drive {} is in use by a strata process; stop it first", drive));
  OldLock held;
  auto file = files.open(path, {});
  if (!file.ok()) {
    if (!is_damage(file.error())) return file.error();
    return held;
  }
  held.file = std::move(file).value();
  if (held.file->descriptor() >= 0) {
    if (::flock(held.file->descriptor(), LOCK_SH | LOCK_NB) == 0) return held;
    if (errno == EWOULDBLOCK) return in_use;
  }
  auto lock = files.lock(path);
  if (!lock.ok() && lock.error().code == Code::kConflict) return in_use;
  if (lock.ok()) held.lock = std::move(lock).value();
  return held;
}

Error not_a_drive(const std::string& path) {
  return Error(Code::kInvalidArgument, fmt::format("{} is not the folder of a drive", path));
}

Result<drive::Identity> old_identity(io::FileSystem& files, const std::string& path) {
  auto identity = drive::read_identity(files, path);
  if (identity.ok() || !is_damage(identity.error())) return identity;
  if (!files.info(io::join_path(path, drive::kIndexFolder)).ok()) return not_a_drive(path);
  return Error(Code::kCorrupt,
               fmt::format("neither identity nor identity.copy of {} can be read ({}); without one "
                           "no record can be verified: restore one from a backup",
                           path, identity.error().message));
}

Status check_new_folder(const SalvageRequest& request) {
  const std::string& path = request.new_path;
  if (&request.old_files == &request.new_files &&
      (path + "/").starts_with(request.old_path + "/")) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} lies in {}, which is not to be changed; choose a folder elsewhere",
                             path, request.old_path));
  }
  const auto names = request.new_files.list(path);
  if (!names.ok()) return names.error().code == Code::kNotFound ? Status() : names.error();
  for (const std::string& name : *names) {
    if (name == "lost+found") continue;
    return Error(Code::kInvalidArgument,
                 fmt::format("{} is not empty (it has \"{}\"); empty it, or choose another folder",
                             path, name));
  }
  return {};
}

Status remove_flat_folder(io::FileSystem& files, const std::string& path) {
  TRY_ASSIGN(const std::vector<std::string> names, files.list(path));
  for (const std::string& name : names) TRY(files.remove_file(io::join_path(path, name)));
  return files.remove_directory(path);
}

Result<Salvaged> copy_all(const SalvageRequest& request, io::FileSystem& old_files,
                          io::FileSystem& new_files, const drive::Identity& identity) {
  const std::string folder = io::join_path(request.old_path, drive::kIndexFolder);
  auto names = old_files.list(folder);
  if (!names.ok() && !is_damage(names.error())) return names.error();
  TRY_ASSIGN(auto sorted,
             IndexWriter::create(new_files, io::join_path(request.new_path, kTracesFolder)));
  Traces traces(std::move(sorted));
  const std::vector<drive::FlippedBit> flipped = drive::find_flipped_bits(old_files, folder);
  drive::CorrectedFileSystem corrected(old_files, flipped);
  SurveyJob job{.files = corrected,
                .folder = folder,
                .names = names.ok() ? std::move(names).value() : std::vector<std::string>(),
                .format = identity.format,
                .seed = drive::RecordSeed::of_cluster(identity.cluster),
                .traces = traces};
  for (const drive::FlippedBit& bit : flipped) {
    job.survey.record_damage(
        fmt::format("index/{} has a flipped bit in byte {}, which costs nothing",
                    bit.path.substr(bit.path.rfind('/') + 1), bit.offset));
  }
  TRY(run_survey(job));
  return copy_drive({.from = {old_files, request.old_path},
                     .to = {new_files, request.new_path},
                     .identity = identity,
                     .survey = job.survey,
                     .traces = traces,
                     .lost = request.lost});
}

}  // namespace

std::string_view kind_name(Loss::Kind kind) {
  constexpr std::array<std::string_view, 6> kNames = {"damaged", "outdated", "missing",
                                                      "range",   "changes",  "bodies"};
  return kNames[static_cast<size_t>(kind)];
}

Result<Salvaged> salvage_drive(const SalvageRequest& request) {
  // Pin the folder, or its files would look lost if the disk were unmounted meanwhile.
  const Result<io::PinnedFolder> old_folder = request.old_files.pin(request.old_path);
  if (!old_folder.ok()) {
    return is_damage(old_folder.error()) ? not_a_drive(request.old_path) : old_folder.error();
  }
  io::ReadOnlyFileSystem old_files(*old_folder->files);
  TRY_ASSIGN(const drive::Identity identity, old_identity(old_files, request.old_path));
  TRY_ASSIGN(const OldLock old_lock, lock_old_drive(*old_folder->files, request.old_path));
  TRY(check_new_folder(request));
  TRY_ASSIGN(const drive::DriveFolder locked,
             drive::lock_folder(request.new_files, request.new_path));
  io::FileSystem& files = locked.lock.files();
  Result<Salvaged> salvaged = copy_all(request, old_files, files, identity);
  Status done = remove_flat_folder(files, io::join_path(request.new_path, kTracesFolder));
  if (!salvaged.ok()) done = salvaged.error();
  if (done.ok()) done = files.sync_directory(request.new_path);
  if (done.ok()) done = drive::write_identity(files, request.new_path, salvaged->identity);
  if (done.ok()) return salvaged;
  (void)files.remove_file(io::join_path(request.new_path, drive::kIdentityName));
  return Error(done.error().code == Code::kNoSpace ? Code::kNoSpace : Code::kIo,
               fmt::format("{}; {} is not a drive: empty it before you try again",
                           done.error().message, request.new_path));
}

}  // namespace strata::salvage
