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

// Whether the drive was refused for what it holds, which does not pass.
bool is_about_content(const Error& error) {
  return error.reason == kReasonOlderCopy || error.reason == kReasonOtherHistory;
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

std::optional<drive::Identity> ReturnMonitor::find_in(const DriveFolderOption& folder,
                                                      const std::vector<drive::Id128>& missing) {
  Result<drive::Identity> identity = drive::read_identity(*folder.files, folder.path);
  if (identity.ok() && identity->cluster == core_.cluster &&
      std::ranges::find(missing, identity->drive) != missing.end()) {
    return std::move(identity).value();
  }
  seen_.erase(folder.path);
  return std::nullopt;
}

bool ReturnMonitor::is_ready(const DriveFolderOption& folder) {
  // A small file may be written only into a drive's folder, and the disk can go at any moment.
  const Result<io::PinnedFolder> pinned = folder.files->pin(folder.path);
  if (!pinned.ok() || !drive::read_identity(*pinned->files, folder.path).ok() ||
      !drive::check_usable(*pinned->files, folder.path).ok()) {
    seen_.erase(folder.path);
    return false;
  }
  std::string fingerprint = index_fingerprint(*folder.files, folder.path);
  const bool still = !fingerprint.empty() && seen_[folder.path] == fingerprint;
  seen_[folder.path] = std::move(fingerprint);
  return still;
}

Result<bool> ReturnMonitor::try_return(const DriveFolderOption& folder,
                                       const drive::Identity& identity) {
  TRY(moves_.check_history(folder.path, identity));
  const auto earlier = refused_.find(folder.path);
  if (earlier != refused_.end() &&
      earlier->second.fingerprint == index_fingerprint(*folder.files, folder.path)) {
    return earlier->second.error;
  }
  if (!is_ready(folder)) return false;
  seen_.erase(folder.path);
  refused_.erase(folder.path);
  const Status back = moves_.bring_back(folder, Moves::OlderCopy::kRefuse);
  if (back.ok()) return true;
  if (is_about_content(back.error())) {
    refused_.emplace(folder.path,
                     Refused{index_fingerprint(*folder.files, folder.path), back.error()});
  }
  return back.error();
}

Result<worker::Step> ReturnMonitor::step() {
  const Missing missing = poll_drives();
  uint64_t returned = 0;
  Status failed;
  std::map<std::string, std::string> refusals;
  for (const DriveFolderOption& folder : missing.folders) {
    if (missing.drives.empty()) break;
    const std::optional<drive::Identity> identity = find_in(folder, missing.drives);
    const Result<bool> back = identity ? try_return(folder, *identity) : Result<bool>(false);
    if (back.ok() && *back) {
      ++returned;
      log::info("drive.found_again", {{"path", folder.path}});
    } else if (!back.ok() && is_about_content(back.error())) {
      const std::string& why = refusals[folder.path] = back.error().message;
      if (why != refusal(folder.path)) {
        log::error("drive.not_returned", {{"path", folder.path}, {"reason", why}});
      }
    } else if (!back.ok() && failed.ok()) {
      failed = back.error();
    }
  }
  {
    const MutexLock lock(mutex_);
    shown_.done = missing.drives.size() - std::min<size_t>(returned, missing.drives.size());
    shown_.total = shown_.done;
    shown_.findings += returned;
    shown_.note = shown_.done == 0   ? "no drive is missing"
                  : refusals.empty() ? "waits until drives can be used"
                                     : refusals.begin()->second;
    refusals_ = std::move(refusals);
  }
  TRY(failed);
  return worker::Step{.bytes = 0, .more = false, .wait = kReturnPollInterval};
}

std::string ReturnMonitor::refusal(const std::string& path) const {
  const MutexLock lock(mutex_);
  const auto found = refusals_.find(path);
  return found == refusals_.end() ? std::string() : found->second;
}

worker::Progress ReturnMonitor::progress() const {
  const MutexLock lock(mutex_);
  return shown_;
}

}  // namespace strata::store::local
