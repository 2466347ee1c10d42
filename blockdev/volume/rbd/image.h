// Image: an open RBD image, or one of its snapshots.
//
// Thread rule: from any thread; every call waits for the cluster, and so does the destructor.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/rbd/connection.h"

namespace strata::rbd {

class Image {
 public:
  // Opens an image by its id, which survives a rename. While it is open for writing, all servers
  // see it as in use and do not remove it. The handle has the required settings (settings.h).
  [[nodiscard]] static Result<std::unique_ptr<Image>> open(std::shared_ptr<Connection> connection,
                                                           const std::string& id);
  // Not for writing data: the image may be another program's, so its settings are left alone.
  [[nodiscard]] static Result<std::unique_ptr<Image>> open_by_name(
      std::shared_ptr<Connection> connection, const std::string& name);
  // snapshot: empty for the image as it is now.
  [[nodiscard]] static Result<std::unique_ptr<Image>> open_to_read(
      std::shared_ptr<Connection> connection, const std::string& id,
      const std::string& snapshot = {});
  ~Image();
  Image(const Image&) = delete;
  Image& operator=(const Image&) = delete;

  // Called by the destructor, when the cluster no longer counts this among the image's users.
  void after_close(std::function<void()> call) { after_close_ = std::move(call); }

  [[nodiscard]] rbd_image_t handle() const noexcept { return handle_; }
  [[nodiscard]] Connection& connection() const noexcept { return *connection_; }
  [[nodiscard]] const RbdFunctions& api() const noexcept { return connection_->api(); }

  [[nodiscard]] Result<std::unique_ptr<Image>> open_again_to_read();
  [[nodiscard]] Result<std::string> id();
  [[nodiscard]] Result<std::string> name();
  [[nodiscard]] Result<uint64_t> size();
  [[nodiscard]] Status grow(uint64_t size_bytes);
  // A value of the image's RBD metadata; empty if there is none.
  [[nodiscard]] Result<std::string> get_metadata(const char* key);
  [[nodiscard]] Status set_metadata(const char* key, const std::string& text);
  // librbd's settings for the image as the cluster has them now, by name.
  [[nodiscard]] Result<std::map<std::string, std::string>> settings();
  // The size of its objects, which follow one after the other; 0 if the image is striped.
  [[nodiscard]] Result<uint64_t> object_bytes();
  // Whether its bytes are in another pool than its header.
  [[nodiscard]] bool has_data_pool();
  [[nodiscard]] bool has_lost_data_pool();
  // Clients that have it open for writing, this handle included.
  [[nodiscard]] Result<size_t> users();

  // Address of the client that holds the exclusive lock; empty: nobody.
  [[nodiscard]] Result<std::string> lock_owner();
  // kConflict if the owner is alive and keeps the lock.
  [[nodiscard]] Status acquire_lock();
  void release_lock() noexcept;
  // Blocklists the owner, then breaks its lock. Also succeeds if the owner has gone or changed
  // meanwhile, so check again afterwards.
  [[nodiscard]] Status break_lock(const std::string& owner);

  [[nodiscard]] Result<std::vector<volume::ClusterSnapshot>> snapshots();
  [[nodiscard]] Status take_snapshot(const std::string& name);
  [[nodiscard]] Status remove_snapshot(const std::string& name);
  [[nodiscard]] Status roll_back(const std::string& name);

  // The ranges within [offset, offset + length) that may differ from the snapshot `from`, or from
  // zeroes if that is empty; ascending. exact: queries each object, not just the object map.
  [[nodiscard]] Result<std::vector<volume::ByteRange>> changes(const std::string& from,
                                                               uint64_t offset, uint64_t length,
                                                               bool exact);

 private:
  Image(std::shared_ptr<Connection> connection, rbd_image_t handle)
      : connection_(std::move(connection)), handle_(handle) {}
  [[nodiscard]] Status check(int64_t result, std::string_view what) const;

  const std::shared_ptr<Connection> connection_;
  const rbd_image_t handle_;
  std::function<void()> after_close_;
};

}  // namespace strata::rbd
