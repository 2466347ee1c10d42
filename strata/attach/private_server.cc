// Names, finds, starts and removes private servers.
#include "strata/attach/private_server.h"

#include <fmt/format.h>
#include <pwd.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/invoking_user.h"
#include "common/base/digest/checksum.h"
#include "common/base/plural.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/base/wait_until.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach_target.h"
#include "strata/attach/helper_process.h"
#include "strata/base/client_environment.h"
#include "strata/base/comparison_package.h"
#include "strata/base/control_client.h"
#include "strata/base/data_folder.h"
#include "strata/base/temporary_folder.h"
#include "strata/base/terminal.h"
#include "strata/options/listener_table.h"
#include "strata/routes/buckets.h"
#include "strata/routes/keys.h"
#include "strata/routes/snapshots.h"
#include "strata/routes/status.h"

namespace strata::app {
namespace {

constexpr std::string_view kPrivatePrefix = "strata-attach-";
constexpr size_t kPrivateNameBytes = 24;  // the sockets' paths must stay under 108 bytes
constexpr uint64_t kPrivateFileBytesMax = kMiB;
constexpr std::chrono::seconds kPrivateStartTime{60};

// /var/tmp is on a disk and outlasts a reboot. TMPDIR comes last, since sudo drops it.
std::vector<std::string> private_parents() {
  std::vector<std::string> out;
  for (const std::string& one :
       {std::string("/var/tmp"), std::string("/tmp"), temporary_directory()}) {
    if (std::string real = host::real_path(one); !is_one_of(real, out)) {
      out.push_back(std::move(real));
    }
  }
  return out;
}

std::string private_key_of(const std::string& image) {
  return fmt::format("{:016x}", digest::xxh3(as_bytes(image)));
}

struct PrivateFolder {
  std::string path;
  uid_t owner = 0;
  std::string key;   // of the image's path
  std::string name;  // the start of its volume's name
};

// Anybody can make such a name, so the folder must belong to the user that it names, and be closed.
std::optional<PrivateFolder> private_folder_at(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  if (!name.starts_with(kPrivatePrefix)) return std::nullopt;
  std::string_view rest = std::string_view(name).substr(kPrivatePrefix.size());
  struct stat info{};
  if (lstat(path.c_str(), &info) != 0 || !S_ISDIR(info.st_mode) ||
      (info.st_mode & (S_IRWXG | S_IRWXO)) != 0 ||
      take_until(rest, '-') != std::to_string(info.st_uid)) {
    return std::nullopt;
  }
  const std::string key(take_until(rest, '-'));
  if (key.size() != private_key_of("").size()) return std::nullopt;
  return PrivateFolder{path, info.st_uid, key, std::string(rest)};
}

// Those of every user. A file that exists is not taken for another image's volume.
std::vector<PrivateFolder> private_folders_of(const std::string& name_or_file) {
  const std::string path = host::real_path(expand_home(name_or_file));
  std::error_code unknown;
  const bool is_file = std::filesystem::is_regular_file(path, unknown);
  std::vector<PrivateFolder> out;
  for (const std::string& parent : private_parents()) {
    for (const auto& entry : std::filesystem::directory_iterator(parent, unknown)) {
      const std::optional<PrivateFolder> one = private_folder_at(entry.path());
      if (!one) continue;
      const bool has_name = one->name == name_or_file || has_volume_folder(one->path, name_or_file);
      if (one->key == private_key_of(path) || (!is_file && has_name)) out.push_back(*one);
    }
  }
  return out;
}

// A file counts only while it is attached there: a volume that merely reads it is in nobody's way.
bool is_known_to_server(const std::string& data, const std::string& name_or_file) {
  const Result<AttachTarget> target = find_attach_target(data, name_or_file, true);
  if (!target.ok()) return false;
  if (attachment_record(data, target->volume)) return true;
  return target->image.empty() && (has_volume_folder(data, target->volume) ||
                                   call_route(data, routes::kGetVolume, {target->volume}).ok());
}

bool has_device(const std::string& data, const std::string& name_or_file) {
  const Result<AttachTarget> target = find_attach_target(data, name_or_file, true);
  const auto record = target.ok() ? attachment_record(data, target->volume) : std::nullopt;
  return record && record->method != host::kNoMethod;
}

// AWS's variables stay, for snapshots in a bucket of the user.
void drop_server_settings() {
  constexpr std::array kStarts = {"STRATA_", "MINIO_", "LOCALSTACK_", "PUBSUB_", "NOTIFY_SOCKET"};
  for (const std::string& name : variable_names()) {
    const auto begins = [&](const char* start) { return name.starts_with(start); };
    if (name != "STRATA_IO" && std::ranges::any_of(kStarts, begins)) unsetenv(name.c_str());
  }
}

struct PrivateContents {
  std::vector<std::string> stored;  // "the volume db", "2 snapshots"
  bool needs_server = false;
};

Result<PrivateContents> private_contents(const std::string& data, uint64_t built_in_keys) {
  PrivateContents out;
  TRY_ASSIGN(const auto volumes, call_route(data, routes::kListVolumes));
  for (const routes::Volume& one : volumes.volumes) {
    out.stored.push_back("the volume " + one.name);
    // An image's overlay ends with the server.
    out.needs_server = out.needs_server || one.clients != 0 || one.in_place;
  }
  const auto add = [&](uint64_t count, std::string_view noun) {
    if (count != 0) out.stored.push_back(count_of(count, noun));
  };
  TRY_ASSIGN(const auto snapshots, call_route(data, routes::kListSnapshots));
  add(snapshots.snapshots.size(), "snapshot");
  TRY_ASSIGN(const auto buckets, call_route(data, routes::kListBuckets));
  add(buckets.buckets.size(), "bucket");
  // Snapshots elsewhere may be encrypted with them.
  TRY_ASSIGN(const auto keys, call_route(data, routes::kListKeys));
  add(std::max<uint64_t>(keys.keys.size(), built_in_keys) - built_in_keys, "master key");
  return out;
}

}  // namespace

Result<std::string> PrivateServer::find(const std::string& data, const std::string& name_or_file) {
  std::vector<std::string> own;
  for (const PrivateFolder& one : private_folders_of(name_or_file)) {
    if (one.owner == geteuid()) own.push_back(one.path);
  }
  if (own.empty()) return std::string();
  if (std::string named = host::real_path(data); is_one_of(named, own)) return named;
  if (is_known_to_server(data, name_or_file)) return std::string();
  if (own.size() == 1) return own.front();
  return Error(Code::kInvalidArgument,
               fmt::format("several images have a volume '{}'; give the image's file, or --data "
                           "with one of {}",
                           name_or_file, host::joined(own)));
}

Status PrivateServer::become_owner(const std::string& data, const std::string& name_or_file) {
  const std::vector<PrivateFolder> found = private_folders_of(name_or_file);
  const auto named = std::ranges::find(found, host::real_path(data), &PrivateFolder::path);
  if (named != found.end() && named->owner != geteuid()) {
    if (has_device(data, name_or_file)) return {};
    TRY(host::become_invoking_user(named->owner));
    return named->owner == geteuid() ? Status() : check_not_of_other_user(name_or_file);
  }
  if (found.empty() || std::ranges::count(found, geteuid(), &PrivateFolder::owner) != 0) return {};
  if (is_known_to_server(data, name_or_file)) return {};
  for (const PrivateFolder& one : found) TRY(host::become_invoking_user(one.owner));
  return {};
}

Status PrivateServer::check_not_of_other_user(const std::string& name_or_file) {
  for (const PrivateFolder& one : private_folders_of(name_or_file)) {
    if (one.owner == geteuid()) continue;
    const passwd* const user = getpwuid(one.owner);
    return Error(
        Code::kPermissionDenied,
        fmt::format("user {} has attached {} (see {}); detach it {}",
                    user == nullptr ? std::to_string(one.owner) : user->pw_name, name_or_file,
                    one.path, one.owner == 0 ? "with sudo" : "as that user, without sudo"));
  }
  return {};
}

Result<std::string> PrivateServer::folder_for(const std::string& image) {
  const std::vector<std::string> parents = private_parents();
  for (const std::string& parent : parents) {
    std::string path =
        fmt::format("{}/{}{}-{}-{}", parent, kPrivatePrefix, geteuid(), private_key_of(image),
                    free_name_for(image, {}).substr(0, kPrivateNameBytes));
    struct stat info{};
    const bool is_foreign = lstat(path.c_str(), &info) == 0 && info.st_uid != geteuid();
    if (!is_foreign && ::access(parent.c_str(), W_OK | X_OK) == 0) return path;
  }
  return Error(Code::kPermissionDenied,
               fmt::format("a server for the image needs a folder, and none can be made in {}; "
                           "set TMPDIR",
                           host::joined(parents)));
}

bool PrivateServer::is_folder(const std::string& data) {
  const std::string path = host::real_path(data);
  const std::optional<PrivateFolder> found = private_folder_at(path);
  return found && found->owner == geteuid() && is_one_of(io::parent_path(path), private_parents());
}

Result<std::unique_ptr<PrivateServer>> PrivateServer::open(const std::string& data) {
  TRY_ASSIGN(FolderLock lock, FolderLock::take(data, "the image"));
  if (!private_folder_at(data) || !is_folder(data)) {
    return Error(Code::kPermissionDenied, data + " must be this user's, with mode 0700");
  }
  return std::unique_ptr<PrivateServer>(new PrivateServer(std::move(lock)));
}

bool PrivateServer::has_served() const {
  return ::access(state_path().c_str(), F_OK) == 0 || errno != ENOENT;
}

Result<PrivateServer::State> PrivateServer::load() const {
  io::PosixFileSystem files;
  TRY_ASSIGN(const ByteVector text, io::read_file(files, state_path(), kPrivateFileBytesMax));
  return codec::decode_json<State>(as_text(text), codec::kOwnJson);
}

Status PrivateServer::save(const State& state) const {
  io::PosixFileSystem files;
  const std::string text = codec::encode_json(state, 2) + "\n";
  return io::write_file_atomic(files, state_path(), as_bytes(text));
}

bool PrivateServer::responds() const {
  return call_route(data(), routes::kGetStatus).ok();
}

bool PrivateServer::wait_until_ready() const {
  bool ready = false;
  const auto is_decided = [&] {
    ready = responds();
    return ready || processes_logging_to(log_path()).empty();
  };
  return wait_until(is_decided, kPrivateStartTime) && ready;
}

Status PrivateServer::launch() const {
  io::PosixFileSystem files;
  // A killed server holds its lock for a moment.
  const auto is_free = [&] { return files.lock(server_lock_path(data())).ok(); };
  if (!wait_until(is_free, kPrivateStartTime)) {
    return Error(Code::kTimeout, "the image's server does not respond; see " + log_path());
  }
  std::vector<std::string> command = {own_program(), "serve",   "--data",
                                      data(),        "--drive", data() + "/drive1",
                                      "--log-level", "warning"};
  for (const ListenerSpec& listener : kListeners) {
    command.push_back(fmt::format("--{}=off", listener.name));
  }
  drop_server_settings();
  TRY_ASSIGN(const pid_t server, host::start_daemon(command, log_path()));
  // After become_owner() a child is not dumpable until its exec, so /proc hides its log.
  const auto is_seen = [&] {
    return has_process_exited(server) || !processes_logging_to(log_path()).empty();
  };
  (void)wait_until(is_seen, kPrivateStartTime);
  if (wait_until_ready()) return {};
  const auto output = io::read_file(files, log_path(), kPrivateFileBytesMax);
  return Error(Code::kIo,
               fmt::format("the image's server in {} did not start: {}", data(),
                           output.ok() && !output->empty() ? last_message(as_text(*output))
                                                           : "it said nothing"));
}

Status PrivateServer::start() {
  if (has_served()) return wait_until_ready() ? Status() : launch();
  TRY(erase());
  TRY(launch());
  TRY_ASSIGN(const auto keys, call_route(data(), routes::kListKeys));
  return save({.built_in_keys = keys.keys.size()});
}

Status PrivateServer::note_mount_point(const std::string& folder) {
  TRY_ASSIGN(State state, load());
  std::vector<std::string> missing;
  for (std::string path = host::real_path(folder);
       ::access(path.c_str(), F_OK) != 0 && errno == ENOENT; path = io::parent_path(path)) {
    missing.push_back(path);
  }
  if (missing.empty()) return {};
  state.made_folders.insert(state.made_folders.begin(), missing.begin(), missing.end());
  return save(state);
}

Status PrivateServer::erase() const {
  // First, so that the next command finishes what a kill interrupts.
  if (unlink(state_path().c_str()) != 0 && errno != ENOENT) {
    return errno_error(errno, "removing " + state_path());
  }
  TRY(end_processes_logging_to(log_path(), SIGKILL));
  TRY_ASSIGN(const std::vector<std::string> names, io::PosixFileSystem().list(data()));
  for (const std::string& name : names) {
    const std::string path = io::join_path(data(), name);
    if (!remove_folder_tree(path)) return Error(Code::kIo, path + " cannot be removed");
  }
  return {};
}

Result<std::string> PrivateServer::retire() {
  if (!has_served()) {
    TRY(erase());
    return std::string();
  }
  io::PosixFileSystem files;
  const std::string runs =
      fmt::format("the image's server (--data {}) still runs", shell_word(data()));
  if (const auto attached = host::AttachmentStore(files, data()).all(); !attached.empty()) {
    return fmt::format("{}, until `strata volume detach {}`", runs, attached.front().volume);
  }
  TRY_ASSIGN(State state, load());
  for (const std::string& folder : std::exchange(state.made_folders, {})) rmdir(folder.c_str());
  // Only the server can tell what it holds.
  TRY(start());
  TRY_ASSIGN(const PrivateContents contents, private_contents(data(), state.built_in_keys));
  if (!contents.stored.empty()) TRY(save(state));
  const std::string stored = host::joined(contents.stored);
  if (contents.needs_server) {
    return fmt::format("{}, for {}. To end it, delete its volumes and detach the image again", runs,
                       stored);
  }
  TRY(end_processes_logging_to(log_path(), SIGTERM));
  if (responds()) return runs + ", as it was not started from here; stop it, and detach again";
  if (stored.empty()) {
    TRY(erase());
    return std::string();
  }
  return fmt::format(
      "kept in {}: {}. Attach the image again for access, or remove that folder. The system may "
      "clear old files there",
      data(), stored);
}

}  // namespace strata::app
