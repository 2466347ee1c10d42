// Polls the folders of absent drives, and readmits the drives that are back.
#include "objstore/store/local/members/return_monitor.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/drive/usable.h"

namespace strata::store::local {

namespace {

// Names, sizes and times of what is in the index's folder; empty when it cannot be told.
std::string index_fingerprint(io::FileSystem& files, const std::string& path) {
  const std::string index = io::join_path(path, drive::kIndexFolder);
  auto names = files.list(index);
  if (!names.ok()) return {};
  std::ranges::sort(*names);
  std::string fingerprint = "index";
  for (const std::string& name : *names) {
    const auto info = files.info(io::join_path(index, name));
    if (!info.ok()) return {};
    fingerprint += fmt::format("\n{} {} {}", name, info->size_bytes, info->modified_ms);
  }
  return fingerprint;
}

}  // namespace

ReturnMonitor::Missing ReturnMonitor::poll_drives() const {
  const View& view = core_.view();
  std::vector<Assignment> assignments = view.current.assignments;
  if (view.next) {
    for (const Assignment& assignment : view.next->assignments) {
      if (view.current.assignment_of(assignment.instance) == nullptr)
        assignments.push_back(assignment);
    }
  }
  Missing missing{.drives = {}, .folders = folders_};
  std::vector<std::string> used;
  for (const Assignment& assignment : assignments) {
    const DriveInstance& instance = core_.instance(assignment.instance);
    if (instance.in_service()) instance.drive->health().check_folder();
    if (instance.in_service()) {
      used.push_back(instance.path);
    } else if (instance.waits() && !assignment.member.is_lost()) {
      missing.drives.push_back(assignment.member.drive);
      if (instance.drive)
        missing.folders.push_back({&instance.drive->folder().unpinned_files(), instance.path});
    }
  }
  std::erase_if(missing.folders, [&](const DriveFolderOption& folder) {
    return std::ranges::find(used, folder.path) != used.end();
  });
  std::ranges::stable_sort(missing.folders, {}, &DriveFolderOption::path);
  const auto rest = std::ranges::unique(missing.folders, {}, &DriveFolderOption::path);
  missing.folders.erase(rest.begin(), rest.end());
  return missing;
}

bool ReturnMonitor::is_back(const DriveFolderOption& folder,
                            const std::vector<drive::Id128>& missing) {
  const Result<io::PinnedFolder> pinned = folder.files->pin(folder.path);
  const Result<drive::Identity> identity =
      pinned.ok() ? drive::read_identity(*pinned->files, folder.path) : pinned.error();
  if (!identity.ok() || identity->cluster != core_.cluster ||
      std::ranges::find(missing, identity->drive) == missing.end()) {
    seen_.erase(folder.path);
    return false;
  }
  // The folder is a drive's: a small file may be written there.
  const Status usable = drive::check_usable(*pinned->files, folder.path);
  if (!usable.ok()) {
    seen_.erase(folder.path);
    return false;
  }
  std::string fingerprint = index_fingerprint(*folder.files, folder.path);
  const bool still = !fingerprint.empty() && seen_[folder.path] == fingerprint;
  seen_[folder.path] = std::move(fingerprint);
  return still;
}

Result<worker::Step> ReturnMonitor::step() {
  const Missing missing = poll_drives();
  uint64_t returned = 0;
  Status refused;
  std::string note = "waits until drives can be used";
  for (const DriveFolderOption& folder : missing.folders) {
    if (missing.drives.empty()) break;
    if (!is_back(folder, missing.drives)) continue;
    const auto older = older_copies_.find(folder.path);
    if (older != older_copies_.end() && older->second.fingerprint == seen_[folder.path]) {
      note = older->second.message;
      continue;
    }
    seen_.erase(folder.path);
    const Status back = moves_.bring_back(folder, Moves::OlderCopy::kRefuse);
    if (back.ok()) {
      ++returned;
      log::info("drive.found_again", {{"path", folder.path}});
    } else if (back.error().reason == kReasonOlderCopy) {
      note = back.error().message;
      log::error("drive.not_returned", {{"path", folder.path}, {"reason", note}});
      seen_[folder.path] = index_fingerprint(*folder.files, folder.path);
      older_copies_[folder.path] = {.fingerprint = seen_[folder.path], .message = note};
    } else if (refused.ok()) {
      refused = back.error();
    }
  }
  {
    const MutexLock lock(mutex_);
    shown_.done = missing.drives.size() - std::min<size_t>(returned, missing.drives.size());
    shown_.total = shown_.done;
    shown_.findings += returned;
    shown_.note = shown_.done == 0 ? "no drive is missing" : note;
  }
  TRY(refused);
  return worker::Step{.bytes = 0, .more = false, .wait = kReturnPollInterval};
}

worker::Progress ReturnMonitor::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::store::local
