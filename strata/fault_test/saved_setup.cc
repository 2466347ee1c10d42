// The server's part is a saved state. Files are copied with their modes and times.
#include "strata/fault_test/saved_setup.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "common/runtime/harness/worker.h"
#include "strata/base/control_client.h"
#include "strata/base/folder_removal.h"
#include "strata/routes/states.h"
#include "strata/routes/testing.h"

namespace strata::app {
namespace {

constexpr const char* kSetupState = "fault-test-setup";

// Follows no symbolic link. PATH_MAX bounds the depth.
Status copy_setup_files(const std::filesystem::path& from, const std::filesystem::path& to) {
  namespace fs = std::filesystem;
  TRY(harness::check_interrupt());
  std::error_code failed;
  const fs::file_status status = fs::symlink_status(from, failed);
  if (status.type() == fs::file_type::not_found) return {};
  if (fs::is_other(status)) {
    return Error(Code::kUnsupported,
                 from.string() + " is a pipe, socket or device; make it in --setup");
  }
  if (!fs::is_directory(status)) {
    fs::copy(from, to, fs::copy_options::copy_symlinks, failed);
  } else if (fs::create_directory(to, failed)) {
    for (fs::directory_iterator at(from, failed), end; !failed && at != end; at.increment(failed)) {
      TRY(copy_setup_files(at->path(), to / at->path().filename()));
    }
    if (!failed) fs::permissions(to, status.permissions(), failed);
  }
  if (!failed && !fs::is_symlink(status)) {
    const fs::file_time_type modified = fs::last_write_time(from, failed);
    if (!failed) fs::last_write_time(to, modified, failed);
  }
  return failed ? errno_error(failed.value(), "copying " + from.string()) : Status();
}

bool is_below_one_of(const std::set<std::string>& paths, std::filesystem::path path) {
  while (path.has_relative_path()) {
    path = path.parent_path();
    if (paths.contains(path.string())) return true;
  }
  return false;
}

template <typename Response>
Status outcome_of_call(const Result<Response>& response) {
  if (response.ok()) return {};
  if (response.error().code != Code::kClosed) return response.error();
  return Error(Code::kClosed, "the server has ended");
}

}  // namespace

std::string SavedSetup::copy_of(size_t index) const {
  return folder_ + "/" + std::to_string(index);
}

Status SavedSetup::save(const std::set<std::string>& paths) {
  TRY(outcome_of_call(call_route(data_, routes::kSaveState, {kSetupState})));
  if (mkdir(folder_.c_str(), S_IRWXU) != 0) return errno_error(errno, "making " + folder_);
  for (const std::string& path : paths) {
    // Its parent is copied whole, and may be a link to the user's real files.
    if (is_below_one_of(paths, path)) continue;
    TRY(copy_setup_files(path, copy_of(paths_.size())));
    paths_.push_back(path);
  }
  is_saved_ = true;
  return {};
}

Status SavedSetup::restore_server() const {
  return is_saved_ ? outcome_of_call(call_route(data_, routes::kRestoreState, {kSetupState}))
                   : outcome_of_call(call_route(data_, routes::kReset));
}

Status SavedSetup::restore_files() const {
  for (size_t i = 0; i < paths_.size(); ++i) {
    const std::string& path = paths_[i];
    if (unlink(path.c_str()) != 0 && errno != ENOENT && !remove_folder_tree(path)) {
      return Error(Code::kIo, "cannot remove " + path);
    }
    TRY(copy_setup_files(copy_of(i), path));
  }
  return {};
}

}  // namespace strata::app
