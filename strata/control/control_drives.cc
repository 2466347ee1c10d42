// Handles /v1/drives, and keeps the DriveList in step with the store.
#include "strata/control/control_drives.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/options/drive_paths.h"

namespace strata::app {
namespace {

struct DriveRouteDeps {
  store::local::ReplicaSet& store;
  io::FileSystem& files;
  DriveList& list;
};

nlohmann::json drives_json(const store::StoreStatus& status) {
  nlohmann::json body;
  body["replicas"] = status.replicas;
  body["durability"] = status.relaxed ? "relaxed" : "strict";
  nlohmann::json& drives = body["drives"] = nlohmann::json::array();
  for (const store::DriveStatus& drive : status.drives) drives.push_back(drive_json(drive));
  return body;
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

// Records the folder in the drive list before it becomes a drive. A crash in between leaves an
// extra entry, which the next start skips.
Status with_new_folder(const DriveRouteDeps& deps, const std::string& path, bool& remembered,
                       const std::function<Status(store::local::DriveFolderOption)>& begin) {
  TRY(check_one_drive(path));
  TRY_ASSIGN(remembered, deps.list.remember(path));
  Status begun = begin({.files = &deps.files, .path = name_in_store(deps, path)});
  if (begun.ok() || !remembered) return begun;
  remembered = false;
  TRY(deps.list.forget(path));
  return begun;
}

Status apply_drive_action(const DriveRouteDeps& deps, const std::string& text, bool& remembered) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  if (action == "drain") {
    TRY_ASSIGN(const std::string drive, codec::json_string(request, "drive"));
    return deps.store.drain_drive(name_in_store(deps, drive));
  }
  if (action == "accept_loss") {
    TRY_ASSIGN(const std::string drive, codec::json_string(request, "drive"));
    return deps.store.accept_drive_loss(name_in_store(deps, drive));
  }
  TRY_ASSIGN(std::string path, codec::json_string(request, "path"));
  if (!path.starts_with('/') && names_a_drive(deps, path)) path = absolute_path(path);
  if (!path.starts_with('/')) {
    return Error(Code::kInvalidArgument, "the path of a drive begins with /");
  }
  if (action == "add") {
    return with_new_folder(deps, path, remembered, [&](store::local::DriveFolderOption folder) {
      return deps.store.add_drive(std::move(folder));
    });
  }
  if (action == "replace") {
    TRY_ASSIGN(const std::string drive, codec::json_string(request, "drive"));
    const std::string old = name_in_store(deps, drive);
    return with_new_folder(deps, path, remembered, [&](store::local::DriveFolderOption folder) {
      return deps.store.replace_drive(old, std::move(folder));
    });
  }
  if (action == "return") {
    return with_new_folder(deps, path, remembered,
                           [&](const store::local::DriveFolderOption& folder) {
                             return deps.store.return_drive(folder);
                           });
  }
  return Error(Code::kInvalidArgument, "an action is add, drain, replace, return or accept_loss");
}

}  // namespace

nlohmann::json drive_json(const store::DriveStatus& drive) {
  return {{"path", drive.path},
          {"id", drive.id},
          {"slot", drive.slot},
          {"weight", drive.weight},
          {"in_service", drive.in_service},
          {"state", drive.state},
          {"joining", drive.joining},
          {"leaving", drive.leaving},
          {"full", drive.full},
          {"suspect", drive.suspect},
          {"percent", drive.percent},
          {"capacity_bytes", drive.capacity_bytes},
          {"available_bytes", drive.available_bytes},
          {"position", drive.position}};
}

ControlRoute drives_route(store::local::ReplicaSet& store, io::FileSystem& files, DriveList& list) {
  const DriveRouteDeps deps{store, files, list};
  return [deps](const std::string& method, const std::string& path, const std::string& body) {
    if (path != kDrivesPath) {
      return control_error(Error(Code::kNotFound, "the control socket has no " + path));
    }
    bool remembered = false;
    if (method == "POST") {
      const Status applied = apply_drive_action(deps, body, remembered);
      if (!applied.ok()) return control_error(applied.error());
    } else if (method != "GET") {
      return control_error(Error(Code::kUnsupported, path + " takes GET and POST"));
    }
    nlohmann::json response = drives_json(deps.store.status());
    if (method == "POST") response["remembered"] = remembered;
    return ControlResponse{200, codec::dump_json(response)};
  };
}

}  // namespace strata::app
