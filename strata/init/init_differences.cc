// Compares a plan's entries with the server's users, buckets, volumes and objects.
#include "strata/init/init_differences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/text_file.h"
#include "objstore/services/iam/aws_policies.h"
#include "strata/control/public_bucket.h"
#include "strata/init/init_uploads.h"

namespace strata::app {
namespace {

using FileTime = std::pair<int64_t, int64_t>;  // seconds and nanoseconds

void warn_not_applied(std::string_view kind, std::string_view name, std::string_view note) {
  log::warning("init.not_applied", {{"entry", fmt::format("{} {}", kind, name)}, {"note", note}});
}

void warn_about_key(const InitUser& wanted, std::string_view what) {
  warn_not_applied("user", wanted.name,
                   fmt::format("{}; to apply the entry, run `strata user delete {}`, change the "
                               "document (a comment will do) and start again",
                               what, wanted.name));
}

void compare_secret(const InitUser& wanted, const iam::User& user, const std::string& folder,
                    io::FileSystem& files) {
  const auto key = std::ranges::find(user.keys, wanted.access_key, &iam::AccessKey::id);
  const Result<std::string> secret = secret_of(wanted, folder, files);
  if (key == user.keys.end() || !secret.ok() || *secret == key->secret) return;
  warn_about_key(wanted, "the user exists with another secret key, and keeps that one");
}

// Policies have a name in any letter case, one of MinIO's names, or an ARN.
bool names_policy(std::string_view name, std::string_view arn) {
  return name == arn || iam::aws_policy_arn(name) == arn ||
         ascii_iequals(name, arn.substr(arn.rfind('/') + 1));
}

void compare_policies(const InitUser& wanted, const iam::User& user) {
  for (const std::string& name : wanted.policies) {
    if (std::ranges::any_of(user.attached, std::bind_front(names_policy, name))) continue;
    warn_not_applied("user", wanted.name,
                     fmt::format("the user exists without the policy {0}; run `strata user attach "
                                 "{1} --policy {0}`",
                                 name, wanted.name));
  }
  std::vector<std::string> kept;
  for (const std::string& arn : user.attached) {
    const auto is_named = [&arn](const std::string& name) { return names_policy(name, arn); };
    if (std::ranges::none_of(wanted.policies, is_named)) kept.push_back(arn);
  }
  for (const char* key : {"buckets", "policy"}) {
    if (user.inline_policies.contains(key) && !is_one_of(key, wanted.inline_policies)) {
      kept.push_back(fmt::format("'{}'", key));
    }
  }
  if (kept.empty()) return;
  warn_about_key(wanted,
                 fmt::format("the user keeps the rights of {}, which the entry does not name",
                             fmt::join(kept, ", ")));
}

void compare_user(const InitUser& wanted, const iam::User* user, const std::string& folder,
                  io::FileSystem& files) {
  if (user == nullptr) {
    return warn_not_applied("user", wanted.name,
                            "the user was not created, because the owner or another user has its "
                            "access key; choose another");
  }
  if (std::ranges::count(user->keys, wanted.access_key, &iam::AccessKey::id) == 0) {
    warn_about_key(wanted, "the user exists with another access key, and keeps that one");
  }
  compare_secret(wanted, *user, folder, files);
  compare_policies(wanted, *user);
}

void compare_bucket(const InitBucket& wanted, const InitDeps& deps) {
  using enum object::BucketSetting;
  constexpr auto kSettings = std::to_array<std::pair<object::BucketSetting, std::string_view>>(
      {{kVersioning, "versioning"},
       {kPolicy, "policy"},
       {kCors, "cors"},
       {kLifecycle, "lifecycle"},
       {kWebsite, "website"},
       {kTagging, "tags"}});
  const auto bucket = deps.access.loops.run(deps.access.objects.bucket(wanted.name));
  if (!bucket.ok()) return;
  const bool locked = bucket->settings->find(kObjectLock) != nullptr;
  if (locked != wanted.object_lock) {
    warn_not_applied("bucket", wanted.name,
                     locked ? "the bucket keeps its object lock, which cannot be removed"
                            : "the bucket exists without object_lock, which only a new one gets");
  }
  std::vector<std::string_view> kept;
  for (const auto& [setting, key] : kSettings) {
    if (bucket->settings->find(setting) == nullptr || is_one_of(key, wanted.settings)) continue;
    if (setting == kVersioning && locked) continue;
    // This policy comes from --buckets or `strata bucket public`, never from an entry.
    if (setting == kPolicy && public_access_of(*bucket).has_value()) continue;
    kept.push_back(setting == kPolicy ? "policy or public access" : key);
  }
  if (kept.empty()) return;
  warn_not_applied("bucket", wanted.name,
                   fmt::format("the bucket keeps what the entry does not name: {}; a client can "
                               "remove it",
                               fmt::join(kept, ", ")));
}

void compare_volume(const InitVolume& wanted, const InitDeps& deps) {
  const Result<volume::VolumeInfo> there = deps.volumes.show(wanted.name);
  if (!there.ok() || !there->health.usable()) return;
  if (there->in_cluster != wanted.in_cluster) {
    warn_not_applied("volume", wanted.name,
                     fmt::format("the volume exists on {}, and stays there",
                                 there->in_cluster ? "Ceph" : "this host"));
  }
  if (there->provision.sector_bytes != wanted.sector_bytes) {
    warn_not_applied("volume", wanted.name,
                     fmt::format("the volume exists with sectors of {} bytes, and keeps them",
                                 there->provision.sector_bytes));
  }
  if (there->size_bytes == wanted.size_bytes) return;
  warn_not_applied(
      "volume", wanted.name,
      fmt::format("the volume exists with {}, not {}; {}", format_size(there->size_bytes),
                  format_size(wanted.size_bytes),
                  there->size_bytes < wanted.size_bytes ? "`strata volume resize` makes it larger"
                                                        : "a volume cannot become smaller"));
}

// Unlike the time of modification, this is also new after a copy that keeps the times.
FileTime changed_at(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return {};
  return {status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
}

// Where the ETag is no MD5, a file that is newer than its object counts as different.
bool has_same_content(const InitFile& file, const object::ObjectInfo& info, io::FileSystem& files) {
  if (info.size_bytes != file.size_bytes) return false;
  if (info.parts == 0 && file.size_bytes <= kInitPartBytes) {
    const auto bytes = io::read_file(files, file.path, kInitPartBytes);
    if (!bytes.ok() || codec::to_hex(digest::md5(*bytes)) == info.etag) return true;
    if (info.extras.encryption.empty()) return false;
  }
  return std::chrono::seconds(changed_at(file.path).first) <= info.modified.time_since_epoch();
}

// since: compare only files that changed since then, and count those without an object too.
void compare_objects(const InitUpload& upload, const std::string& folder, const InitDeps& deps,
                     std::optional<FileTime> since) {
  async::LoopThreads& loops = deps.access.loops;
  if (!loops.run(deps.access.objects.bucket(upload.bucket)).ok()) return;
  const Result<std::vector<InitFile>> files = files_to_upload(upload, folder);
  if (!files.ok()) return;
  size_t count = 0;
  std::string first;
  for (const InitFile& file : *files) {
    if (since && changed_at(file.path) < *since) continue;
    const auto info = loops.run(deps.access.objects.describe({upload.bucket, file.key, {}}));
    const bool exists = info.ok() && !info->delete_marker;
    if (exists ? has_same_content(file, *info, deps.files) : !since) continue;
    if (count++ == 0) first = file.path;
  }
  if (count == 0) return;
  warn_not_applied(
      "objects of", upload.bucket,
      fmt::format("the bucket does not have the present content of {}{}; upload it with a client",
                  first, count == 1 ? "" : fmt::format(" and {} more", count - 1)));
}

}  // namespace

Result<std::string> secret_of(const InitUser& user, const std::string& folder,
                              io::FileSystem& files) {
  if (user.secret_key_file.empty()) return user.secret_key;
  const std::filesystem::path file =
      folder / std::filesystem::path(expand_home(user.secret_key_file));
  return io::read_secret_file(files, file.string());
}

void warn_about_stale_objects(const InitPlan& plan, const std::string& folder,
                              const InitDeps& deps) {
  for (const InitUpload& upload : plan.uploads) compare_objects(upload, folder, deps, std::nullopt);
}

void warn_about_kept_state(const InitPlan& plan, const std::string& folder, const InitDeps& deps) {
  const iam::Directory& directory = deps.access.directory;
  const std::shared_ptr<const iam::State> state = directory.state();
  for (const InitUser& user : plan.users) {
    compare_user(user, state->user(directory.owner_account(), user.name), folder, deps.files);
  }
  for (const InitBucket& bucket : plan.bucket_entries) compare_bucket(bucket, deps);
  for (const InitVolume& volume : plan.volumes) compare_volume(volume, deps);
}

void warn_about_changed_files(const InitPlan& plan, const std::string& folder,
                              const std::string& done_path, const InitDeps& deps) {
  const iam::Directory& directory = deps.access.directory;
  const std::shared_ptr<const iam::State> state = directory.state();
  for (const InitUser& wanted : plan.users) {
    const iam::User* const user = state->user(directory.owner_account(), wanted.name);
    if (user != nullptr) compare_secret(wanted, *user, folder, deps.files);
  }
  const FileTime applied = changed_at(done_path);
  for (const InitUpload& upload : plan.uploads) compare_objects(upload, folder, deps, applied);
}

}  // namespace strata::app
