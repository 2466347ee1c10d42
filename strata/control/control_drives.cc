// Handles /v1/drives, and keeps the DriveList in step with the store.
#include <algorithm>
#include <map>

#include "strata/base/temporary_folder.h"
#include "strata/control/object_routes.h"
#include "strata/options/drive_paths.h"
#include "strata/routes/drives.h"

namespace strata::app {
namespace {

struct DriveRouteDeps {
  store::local::ReplicaSet& store;
  io::FileSystem& files;
  DriveList& list;
  bool temporary;
};

std::vector<std::vector<std::string>> shared_disks(const store::StoreStatus& status) {
  std::map<uint64_t, std::vector<std::string>> by_filesystem;
  for (const store::DriveStatus& drive : status.drives) {
    if (drive.in_service) by_filesystem[drive.filesystem].push_back(drive.id);
  }
  std::vector<std::vector<std::string>> groups;
  for (auto& [filesystem, ids] : by_filesystem) {
    if (ids.size() > 1) groups.push_back(std::move(ids));
  }
  return groups;
}

routes::Drives describe_drives(const store::StoreStatus& status, std::optional<bool> remembered) {
  return {status.replicas, status.relaxed ? "relaxed" : "strict", status.drives, remembered,
          shared_disks(status)};
}

// Whether a drive is listed by that very path.
bool names_a_drive(const DriveRouteDeps& deps, const std::string& path) {
  const store::StoreStatus status = deps.store.status();
  return std::ranges::find(status.drives, path, &store::DriveStatus::path) != status.drives.end();
}

// The store knows a drive by the path that it was opened with, which may be a relative one.
std::string name_in_store(const DriveRouteDeps& deps, const std::string& given) {
  const std::string wanted = absolute_path(given);
  for (const store::DriveStatus& drive : deps.store.status().drives) {
    if (!drive.path.empty() && absolute_path(drive.path) == wanted) return drive.path;
  }
  return given;
}

Result<routes::Drives> change_drive(const DriveRouteDeps& deps, const routes::DriveChange& change) {
  if (deps.temporary) {
    return Error(Code::kUnsupported,
                 "a temporary server has one drive: start it without --temporary");
  }
  using Action = routes::DriveAction;
  const Action action = change.action;
  if (!change.drive && action != Action::kAdd && action != Action::kReturn) {
    return Error(Code::kInvalidArgument, "the member 'drive' must be a string");
  }
  const std::string drive = change.drive ? name_in_store(deps, *change.drive) : "";
  if (action == Action::kDrain || action == Action::kAcceptLoss) {
    TRY(action == Action::kDrain ? deps.store.drain_drive(drive)
                                 : deps.store.accept_drive_loss(drive));
    return describe_drives(deps.store.status(), false);
  }
  std::string path = change.path;
  if (!path.empty() && path[0] != '/' && names_a_drive(deps, path)) path = absolute_path(path);
  if (!path.starts_with('/')) {
    return Error(Code::kInvalidArgument, "the path of a drive begins with /");
  }
  TRY(check_one_drive(path));
  TRY(TemporaryFolder::keep_if_abandoned(path));
  // The folder is recorded before it becomes a drive. A crash in between leaves an extra entry,
  // which the next start skips.
  TRY_ASSIGN(const bool remembered, deps.list.remember(path));
  const store::local::DriveFolderOption folder{.files = &deps.files,
                                               .path = name_in_store(deps, path)};
  const Status begun = action == Action::kAdd       ? deps.store.add_drive(folder)
                       : action == Action::kReplace ? deps.store.replace_drive(drive, folder)
                                                    : deps.store.return_drive(folder);
  if (begun.ok()) return describe_drives(deps.store.status(), remembered);
  if (remembered) TRY(deps.list.forget(path));
  return begun.error();
}

}  // namespace

void add_drive_routes(gateway::Router& router, store::local::ReplicaSet& store,
                      io::FileSystem& files, DriveList& list, bool temporary) {
  router.add(routes::kListDrives, [&store, temporary] {
    routes::Drives drives = describe_drives(store.status(), {});
    if (temporary) drives.durability = "none";
    return drives;
  });
  router.add(routes::kChangeDrive,
             std::bind_front(change_drive, DriveRouteDeps{store, files, list, temporary}));
}

}  // namespace strata::app
