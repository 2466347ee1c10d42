// PrivateServer: the server that `volume attach FILE` starts for one image, and `detach` removes.
//
// Its data folder is /var/tmp/strata-attach-UID-HASH-NAME, after the image's path, so it is found
// from any directory and with any environment. It has no TCP listener, and only its user can enter
// the folder with its sockets. docs/internals/volume-design.md has the order of the steps.
//
// Thread rule: the process has one thread. An object locks out other attaches and detaches.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/result.h"
#include "strata/attach/folder_lock.h"

namespace strata::app {

class PrivateServer {
 public:
  // The data folder of this user's private server for an image file or a volume; empty if there is
  // none, or if the usual server, that of `data`, has this volume. kInvalidArgument if several have
  // a volume of that name.
  [[nodiscard]] static Result<std::string> find(const std::string& data,
                                                const std::string& name_or_file);
  // Under sudo: if only the user behind it has a server for this, the process becomes that user.
  // Root must not act on records that the user can write. It stays root only if `data` is that
  // server's folder and the volume has a device, which nobody else can take away.
  // kPermissionDenied if `data` is the folder of a user that it cannot become.
  [[nodiscard]] static Status become_owner(const std::string& data,
                                           const std::string& name_or_file);
  // kPermissionDenied, saying who can detach it, if another user has such a server.
  [[nodiscard]] static Status check_not_of_other_user(const std::string& name_or_file);
  // Where a new one for the image would be.
  [[nodiscard]] static Result<std::string> folder_for(const std::string& image);
  // Whether that is the data folder of one of this user.
  [[nodiscard]] static bool is_folder(const std::string& data);

  // Makes the folder if it is missing, and waits until no other command works on it.
  [[nodiscard]] static Result<std::unique_ptr<PrivateServer>> open(const std::string& data);

  [[nodiscard]] const std::string& data() const noexcept { return lock_.path(); }
  // Whether it was ever ready. If not, it holds nothing of the user.
  [[nodiscard]] bool has_served() const;
  // Returns when it responds. Removes other servers' settings from this process's environment.
  [[nodiscard]] Status start();
  // Call it before a mount: folders that are missing now are removed with the server, if empty.
  [[nodiscard]] Status note_mount_point(const std::string& folder);
  // Stops the server unless it is in use, and removes its folder unless the user has stored
  // something there. Returns a sentence on what stays, or an empty string.
  [[nodiscard]] Result<std::string> retire();

 private:
  struct State {
    uint64_t built_in_keys = 0;               // the master keys that it began with
    std::vector<std::string> made_folders{};  // inner ones first
    JSON_FIELDS(State, built_in_keys, made_folders)
  };

  explicit PrivateServer(FolderLock lock) : lock_(std::move(lock)) {}
  [[nodiscard]] std::string log_path() const { return data() + "/server.log"; }
  [[nodiscard]] std::string state_path() const { return data() + "/private.json"; }
  [[nodiscard]] Result<State> load() const;
  [[nodiscard]] Status save(const State& state) const;
  [[nodiscard]] bool responds() const;
  // False if its process has ended, or is not ready in time.
  [[nodiscard]] bool wait_until_ready() const;
  [[nodiscard]] Status launch() const;
  // Kills the server, and empties the folder.
  [[nodiscard]] Status erase() const;

  FolderLock lock_;
};

}  // namespace strata::app
