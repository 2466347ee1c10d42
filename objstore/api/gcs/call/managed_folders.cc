// Lists, adds and removes managed folders in a bucket's settings.
#include "objstore/api/gcs/call/managed_folders.h"

#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr const char* kFoldersMember = "managedFolders";
constexpr size_t kFoldersBytesMax = 64 * kKiB;

}  // namespace

std::vector<ManagedFolder> managed_folders_of(const object::BucketSettings& settings) {
  const Json kept = google_settings(settings).value(kFoldersMember, Json::object());
  std::vector<ManagedFolder> folders;
  for (const auto& item : kept.items()) folders.push_back({item.key(), text_in(kept, item.key())});
  return folders;
}

Status add_managed_folder(object::BucketSettings& settings, const ManagedFolder& folder) {
  Json own = google_settings(settings);
  Json& kept = own[kFoldersMember];
  if (kept.contains(folder.name)) {
    return Error(Code::kAlreadyExists, "The specified managed folder already exists.");
  }
  kept[folder.name] = folder.created;
  if (kept.dump().size() > kFoldersBytesMax) {
    return invalid("The managed folders of a bucket take at most 64 KiB on this server.");
  }
  set_google_settings(settings, own);
  return {};
}

bool remove_managed_folder(object::BucketSettings& settings, const std::string& name) {
  Json own = google_settings(settings);
  if (!own.contains(kFoldersMember) || own[kFoldersMember].erase(name) == 0) return false;
  set_google_settings(settings, own);
  return true;
}

}  // namespace strata::gcs
