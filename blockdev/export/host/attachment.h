// The persistent record of an attachment: a volume that is a block device of this host.
//
// DATA/attached/NAME.json is written before each step that leaves something in the kernel, so that
// whatever a killed program or server leaves behind is found and undone by the next attach or
// detach. The actual state is always read from the kernel, never from the file.
//
// Thread rule: one thread; AttachmentStore::lock() excludes other processes.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::host {

// The action of `strata volume` that shows a volume as a file: serve-file EXPORT FILE.
inline constexpr const char* kServeFileAction = "serve-file";

// The method of a record that has nothing in the kernel, and only ties a volume to its image.
inline constexpr const char* kNoMethod = "none";

struct Attachment {
  std::string volume;
  std::string volume_id;  // empty while the volume is being made for `image`
  std::string token;      // identifies the attachment in the export name
  std::string method;     // "ublk", "nbd", "fuse" or kNoMethod
  bool read_only = false;
  std::string device;  // "/dev/loop3"; empty until it is known
  std::string mount;   // the folder that attach mounted it on; empty: none
  // The file for which attach made the volume; detach deletes that volume. Empty: none.
  std::string image = {};
  bool copy = false;       // that volume is a read-only copy of the file, not the file itself
  uint32_t partition = 0;  // the one that was chosen for the mount; 0: none
  bool overlay = false;    // that volume is the file under an overlay, and read-only
  JSON_FIELDS(Attachment, required(volume), required(volume_id), required(token), required(method),
              required(device), required(mount), read_only, image, omit_empty(copy),
              omit_empty(partition), omit_empty(overlay))

  // Whether writes to the volume never reach the file.
  [[nodiscard]] bool is_throw_away() const noexcept { return copy || overlay; }
  // Such a volume is writable only while attach replays a journal.
  [[nodiscard]] bool is_replaying() const noexcept { return is_throw_away() && !read_only; }
};

class AttachmentStore {
 public:
  // data: the server's data folder.
  AttachmentStore(io::FileSystem& files, const std::string& data);

  // One attach or detach of a volume at a time. kConflict while another is at work.
  [[nodiscard]] Result<std::unique_ptr<io::FileLock>> lock(const std::string& volume);
  [[nodiscard]] Result<std::optional<Attachment>> load(const std::string& volume);
  // The record belongs to the owner of the data folder, whose server must read what root wrote.
  [[nodiscard]] Status save(const Attachment& attachment);
  // All readable records.
  [[nodiscard]] std::vector<Attachment> all();
  // Removes disk_path() and log_path().
  [[nodiscard]] Status remove_served_file(const std::string& volume);
  // Removes those, and then the record.
  [[nodiscard]] Status forget(const std::string& volume);

  // The file that FUSE shows the volume as, and the log of the process that serves it.
  [[nodiscard]] std::string disk_path(const std::string& volume) const;
  [[nodiscard]] std::string log_path(const std::string& volume) const;

 private:
  [[nodiscard]] std::string path(const std::string& volume, std::string_view ending) const;
  [[nodiscard]] Status remove_if_there(const std::string& file);
  void share_with_server(io::File& record) const;
  io::FileSystem& files_;
  std::string data_;
  std::string folder_;  // normalized by real_path()
};

// The absolute path without symbolic links, as the kernel reports it. Missing components are kept.
[[nodiscard]] std::string real_path(const std::string& path);

}  // namespace strata::host
