// Image: wrappers for librbd's blocking calls.
#include "blockdev/volume/rbd/image.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <utility>

#include "blockdev/volume/catalog.h"
#include "blockdev/volume/rbd/settings.h"

namespace strata::rbd {
namespace {

constexpr size_t kImageTextBytes = 256;  // of ids, names and metadata values
constexpr size_t kListTriesMax = 8;      // for a list that grows while it is read

// Retries with a larger buffer until the list fits. ask(items, &count) returns -ERANGE and sets the
// required count if it does not.
template <typename Item, typename Count, typename Ask>
int ask_list(std::vector<Item>& items, Count& count, Ask ask) {
  int result = -ERANGE;
  for (size_t tries = 0; result == -ERANGE && tries < kListTriesMax; ++tries) {
    items.resize(static_cast<size_t>(count));
    result = ask(items.data(), &count);
  }
  return result;
}

}  // namespace

Status Image::check(int64_t result, std::string_view what) const {
  if (result >= 0) return {};
  return connection_->error(result, what);
}

Result<std::unique_ptr<Image>> Image::open(std::shared_ptr<Connection> connection,
                                           const std::string& id) {
  {
    TRY_ASSIGN(const auto seen, open_to_read(connection, id));
    TRY(restore_required_settings(*seen));
  }
  rbd_image_t handle = nullptr;
  const int result =
      connection->api().open_by_id(connection->handle(), id.c_str(), &handle, nullptr);
  if (result < 0) return connection->error(result, "opening the RBD image of id " + id);
  std::unique_ptr<Image> image(new Image(std::move(connection), handle));
  TRY(check_required_settings(*image));
  return image;
}

Result<std::unique_ptr<Image>> Image::open_by_name(std::shared_ptr<Connection> connection,
                                                   const std::string& name) {
  rbd_image_t handle = nullptr;
  const int result = connection->api().open(connection->handle(), name.c_str(), &handle, nullptr);
  if (result < 0) return connection->error(result, "opening the RBD image " + name);
  return std::unique_ptr<Image>(new Image(std::move(connection), handle));
}

Result<std::unique_ptr<Image>> Image::open_to_read(std::shared_ptr<Connection> connection,
                                                   const std::string& id,
                                                   const std::string& snapshot) {
  rbd_image_t handle = nullptr;
  const int result = connection->api().open_by_id_read_only(
      connection->handle(), id.c_str(), &handle, snapshot.empty() ? nullptr : snapshot.c_str());
  if (result < 0) return connection->error(result, "opening the RBD image of id " + id);
  return std::unique_ptr<Image>(new Image(std::move(connection), handle));
}

Image::~Image() {
  api().close(handle_);
  if (after_close_) after_close_();
}

Result<std::unique_ptr<Image>> Image::open_again_to_read() {
  TRY_ASSIGN(const std::string own, id());
  return open_to_read(connection_, own);
}

Result<std::string> Image::id() {
  std::array<char, kImageTextBytes> text{};
  TRY(check(api().get_id(handle_, text.data(), text.size()), "asking for an image's id"));
  return std::string(text.data());
}

Result<std::string> Image::name() {
  std::array<char, kImageTextBytes> text{};
  size_t bytes = text.size();
  TRY(check(api().get_name(handle_, text.data(), &bytes), "asking for an image's name"));
  return std::string(text.data());
}

Result<uint64_t> Image::size() {
  uint64_t size = 0;
  TRY(check(api().get_size(handle_, &size), "asking for an image's size"));
  return size;
}

Status Image::grow(uint64_t size_bytes) {
  const auto progress = [](uint64_t, uint64_t, void*) { return 0; };
  return check(api().resize2(handle_, size_bytes, false, progress, nullptr), "resizing the image");
}

Result<std::string> Image::get_metadata(const char* key) {
  std::array<char, kImageTextBytes> text{};
  size_t bytes = text.size();
  const int result = api().metadata_get(handle_, key, text.data(), &bytes);
  if (result == -ENOENT) return std::string();
  TRY(check(result, "reading what is kept with an image"));
  return std::string(text.data());
}

Status Image::set_metadata(const char* key, const std::string& text) {
  return check(api().metadata_set(handle_, key, text.c_str()), "keeping a text with an image");
}

Result<std::map<std::string, std::string>> Image::settings() {
  constexpr int kSettingsLikely = 128;
  std::vector<rbd_config_option_t> listed;
  int count = kSettingsLikely;
  const int result = ask_list(listed, count, [this](rbd_config_option_t* items, int* items_max) {
    return api().config_image_list(handle_, items, items_max);
  });
  TRY(check(result, "reading an image's settings"));
  std::map<std::string, std::string> by_name;
  for (size_t i = 0; i < static_cast<size_t>(count); ++i) by_name[listed[i].name] = listed[i].value;
  api().config_image_list_cleanup(listed.data(), count);
  return by_name;
}

Result<uint64_t> Image::object_bytes() {
  rbd_image_info_t info{};
  uint64_t stripes = 0;
  TRY(check(api().stat(handle_, &info, sizeof info), "asking for an image's layout"));
  TRY(check(api().get_stripe_count(handle_, &stripes), "asking for an image's layout"));
  return stripes == 1 ? info.obj_size : uint64_t{0};
}

bool Image::has_data_pool() {
  const ceph::Pool& pool = connection_->pool();
  return api().get_data_pool_id(handle_) != pool.api().ioctx_get_id(pool.handle());
}

bool Image::has_lost_data_pool() {
  const ceph::Pool& pool = connection_->pool();
  rados_ioctx_t data_pool = nullptr;
  const int result = pool.api().ioctx_create2(pool.cluster().handle(),
                                              api().get_data_pool_id(handle_), &data_pool);
  if (result >= 0) pool.api().ioctx_destroy(data_pool);
  return result == -ENOENT;
}

Result<size_t> Image::users() {
  constexpr size_t kUsersLikely = 8;
  std::vector<rbd_image_watcher_t> watchers;
  size_t count = kUsersLikely;
  const int result =
      ask_list(watchers, count, [this](rbd_image_watcher_t* items, size_t* items_max) {
        return api().watchers_list(handle_, items, items_max);
      });
  TRY(check(result, "asking who uses an image"));
  api().watchers_list_cleanup(watchers.data(), count);
  return count;
}

Result<std::string> Image::lock_owner() {
  constexpr size_t kOwnersLikely = 8;
  std::vector<char*> owners;
  size_t count = kOwnersLikely;
  const int result = ask_list(owners, count, [this](char** items, size_t* items_max) {
    rbd_lock_mode_t mode{};
    return api().lock_get_owners(handle_, &mode, items, items_max);
  });
  if (result == -ENOENT) return std::string();
  TRY(check(result, "asking who holds an image's lock"));
  std::string owner = count == 0 ? std::string() : std::string(owners.front());
  api().lock_get_owners_cleanup(owners.data(), count);
  return owner;
}

Status Image::acquire_lock() {
  const int result = api().lock_acquire(handle_, RBD_LOCK_MODE_EXCLUSIVE);
  if (result == -EROFS || result == -EBUSY) {
    return Error(Code::kConflict, "another client of Ceph's holds the image's lock");
  }
  return check(result, "taking an image's lock");
}

void Image::release_lock() noexcept {
  connection_->record_result(api().lock_release(handle_));
}

Status Image::break_lock(const std::string& owner) {
  const int result = api().lock_break(handle_, RBD_LOCK_MODE_EXCLUSIVE, owner.c_str());
  if (result == -ENOENT || result == -EBUSY) return {};
  return check(result, "taking an image's lock from " + owner);
}

Result<std::vector<volume::ClusterSnapshot>> Image::snapshots() {
  constexpr int kSnapshotsLikely = 16;
  std::vector<rbd_snap_info_t> found;
  int count = kSnapshotsLikely;
  const int result = ask_list(found, count, [this](rbd_snap_info_t* items, int* items_max) {
    return api().snap_list(handle_, items, items_max);
  });
  TRY(check(result, "listing an image's snapshots"));
  std::vector<volume::ClusterSnapshot> out;
  for (int i = 0; i < result; ++i) {
    const rbd_snap_info_t& one = found[static_cast<size_t>(i)];
    timespec time{};
    (void)api().snap_get_timestamp(handle_, one.id, &time);
    constexpr int64_t kMsPerSecond = 1000;
    constexpr int64_t kNsPerMs = 1'000'000;
    out.push_back({.name = one.name,
                   .size_bytes = one.size,
                   .created_ms = time.tv_sec * kMsPerSecond + time.tv_nsec / kNsPerMs});
  }
  if (result > 0) api().snap_list_end(found.data());
  return out;
}

Status Image::take_snapshot(const std::string& name) {
  const int result = api().snap_create(handle_, name.c_str());
  if (result == -EEXIST) {
    return Error(Code::kAlreadyExists, fmt::format("the image has a snapshot '{}' already", name));
  }
  return check(result, "taking a snapshot of an image");
}

Status Image::remove_snapshot(const std::string& name) {
  const int result = api().snap_remove(handle_, name.c_str());
  if (result == -ENOENT) {
    return Error(Code::kNotFound, fmt::format("the image has no snapshot '{}'", name));
  }
  if (result == -EBUSY) {
    return Error(Code::kConflict,
                 fmt::format("the snapshot '{}' is protected, or a clone needs it", name));
  }
  return check(result, "removing a snapshot of an image");
}

Status Image::roll_back(const std::string& name) {
  const int result = api().snap_rollback(handle_, name.c_str());
  if (result == -ENOENT) {
    return Error(Code::kNotFound, fmt::format("the image has no snapshot '{}'", name));
  }
  if (result == -EROFS || result == -EBUSY) {
    return Error(Code::kConflict, volume::kInUseReason,
                 "the volume is being written to through another gateway");
  }
  return check(result, "rolling an image back");
}

Result<std::vector<volume::ByteRange>> Image::changes(const std::string& from, uint64_t offset,
                                                      uint64_t length, bool exact) {
  std::vector<volume::ByteRange> out;
  const auto found = [](uint64_t at, size_t bytes, int, void* into) {
    auto& ranges = *static_cast<std::vector<volume::ByteRange>*>(into);
    if (!ranges.empty() && ranges.back().offset + ranges.back().length == at) {
      ranges.back().length += bytes;
    } else {
      ranges.push_back({at, bytes});
    }
    return 0;
  };
  const int result = api().diff_iterate2(handle_, from.empty() ? nullptr : from.c_str(), offset,
                                         length, 1, exact ? 0 : 1, found, &out);
  TRY(check(result, "asking what of an image has changed"));
  return out;
}

}  // namespace strata::rbd
