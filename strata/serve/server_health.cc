// Computes the server's readiness, and checks its folders at the start.
#include "strata/serve/server_health.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "common/runtime/io/filesystem_traits.h"
#include "common/runtime/io/quarantine.h"
#include "objstore/store/ceph/status_text.h"
#include "strata/attach/attach.h"

namespace strata::app {
namespace {

// A line for each drive that is not in use, and why.
std::vector<std::string> drives_away(const store::StoreStatus& store) {
  std::vector<std::string> lines;
  for (const store::DriveStatus& drive : store.drives) {
    if (drive.id.empty() || drive.in_service || drive.joining) continue;
    lines.push_back((drive.path.empty() ? drive.id : drive.path) + ": " + drive.state);
  }
  return lines;
}

Readiness store_readiness(const store::StoreStatus& store) {
  if (store.cluster) {
    return {store.cluster->serves, ceph_store::readiness_text(store), store.cluster->serves, {}};
  }
  const uint32_t in_service = store.drives_in_service();
  if (in_service < store.write_quorum) {
    // Reads go on while fewer drives are missing than an object has copies.
    return {false,
            std::to_string(in_service) + " drives in service, " +
                std::to_string(store.write_quorum) + " needed to write",
            in_service + store.replicas > store.members(), drives_away(store)};
  }
  const bool full = std::ranges::any_of(store.drives, &store::DriveStatus::full);
  return {true, full ? "ready; a drive is full: new data is refused" : "ready", true,
          drives_away(store)};
}

}  // namespace

Readiness ServerHealth::readiness() const {
  if (runtime_.draining.load(std::memory_order_acquire)) return {false, "shutting down"};
  if (runtime_.scripts.delays_readiness()) return {false, "the init scripts are running"};
  Readiness out = store_readiness(services_.objects->status());
  const std::string moved = services_.move->notice();
  if (out.ready && !moved.empty()) out.why = "ready for reads only; " + moved;
  out.volumes_failed = failed_volumes();
  return out;
}

std::vector<std::string> ServerHealth::warnings() const {
  std::vector<std::string> out = warnings_;
  if (std::string moved = services_.move->notice(); !moved.empty()) out.push_back(std::move(moved));
  return out;
}

std::vector<std::string> ServerHealth::broken_attachments() const {
  std::vector<std::string> out;
  for (const volume::VolumeInfo& volume : services_.blocks->catalog().list()) {
    const std::string problem = broken_attachment(runtime_.files, options_.data, volume);
    if (problem.empty()) continue;
    log::warning("volume.attachment_broken", {{"volume", volume.name}, {"problem", problem}});
    out.push_back(fmt::format("volume {}: {}", volume.name, problem));
  }
  return out;
}

std::vector<std::string> ServerHealth::failed_volumes() const {
  const std::vector<volume::VolumeHealth> volumes = services_.blocks->catalog().unhealthy();
  std::vector<std::string> out;
  out.reserve(volumes.size());
  for (const auto& [name, health] : volumes) {
    out.push_back(fmt::format("volume {}: {}: {}", name, health.state_name(), health.problem));
  }
  return out;
}

// A disk that is not mounted looks like a folder that was emptied on purpose.
void ServerHealth::check_for_lost_folders() {
  const auto has = [this](const std::string& folder, std::string_view name) {
    return runtime_.files.info(io::join_path(folder, name)).ok();
  };
  const std::vector<std::string> drives = runtime_.drive_list->paths();
  if (has(options_.data, kServerIdFile)) {
    const auto has_index = [&](const std::string& drive) { return has(drive, "index"); };
    if (drives.empty() || std::ranges::any_of(drives, has_index)) return;
    warnings_.push_back(fmt::format(
        "the data folder {} was used before, but all drives are new, so there are no objects and "
        "snapshots: if there were any, stop the server and mount or name their drives",
        options_.data));
    return log::warning("data.drives_new", {{"warning", warnings_.back()}});
  }
  const std::string inside = absolute_path(options_.data) + "/";
  const auto was_used = [&](const std::string& drive) {
    return !(absolute_path(drive) + "/").starts_with(inside) && has(drive, "index");
  };
  if (std::ranges::none_of(drives, was_used)) return;
  warnings_.push_back(fmt::format(
      "the data folder {} is new, but the drives were used before. Volumes, and by default the key "
      "file, are kept in the data folder and not on the drives: if there were any, stop the server "
      "and mount or restore that folder",
      options_.data));
  log::warning("data.folder_new", {{"warning", warnings_.back()}});
}

void ServerHealth::check_filesystems() {
  if (options_.temporary) return;
  std::vector<std::string> folders = {options_.data};
  for (const std::string& drive : runtime_.drive_list->paths()) {
    // Drives inside the data folder are mostly on its filesystem, and reported with it.
    if (!drive.starts_with(options_.data)) folders.push_back(drive);
  }
  for (const std::string& folder : folders) {
    for (std::string& missing : io::durability_warnings(folder)) {
      log::warning("folder.missing_promise", {{"folder", folder}, {"promise", missing}});
      missing_promises_.push_back(std::move(missing));
    }
  }
}

void ServerHealth::check_for_quarantined_files() {
  const auto names = runtime_.files.list(options_.data);
  if (!names.ok()) return;
  for (const std::string& name : *names) {
    if (!name.ends_with(io::kQuarantineSuffix)) continue;
    warnings_.push_back(fmt::format(
        "{} could not be read and was set aside, so exports or tasks that it lists may be missing. "
        "Make them again, and remove the file",
        io::join_path(options_.data, name)));
  }
}

}  // namespace strata::app
