// The cluster and folder implementations of VolumeDestination.
#include "blockdev/volume/migration/volume_destination.h"

#include <fmt/format.h>

#include <utility>

#include "blockdev/device/file/file_device.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/volume_folder.h"

namespace strata::migration {
namespace {

using volume::Metadata;

class ClusterDestination final : public VolumeDestination {
 public:
  explicit ClusterDestination(std::unique_ptr<volume::ClusterVolumes> cluster)
      : cluster_(std::move(cluster)) {}

  [[nodiscard]] Result<std::vector<Metadata>> list() override {
    TRY_ASSIGN(std::vector<volume::ClusterVolume> all, cluster_->list());
    std::vector<Metadata> out;
    out.reserve(all.size());
    for (volume::ClusterVolume& one : all) out.push_back(std::move(one.metadata));
    return out;
  }
  [[nodiscard]] Status create(const Metadata& copy) override {
    // The interim name identifies the image as ours if a crash leaves it without a record.
    Metadata interim = copy;
    interim.name = interim_name(copy);
    TRY(cluster_->create(interim, {}));
    return rename(interim, copy.name);
  }
  [[nodiscard]] Status remove(const Metadata& copy) override {
    TRY_ASSIGN(const auto there, find(copy));
    return cluster_->remove(there);
  }
  [[nodiscard]] Status rename(const Metadata& copy, const std::string& name) override {
    TRY_ASSIGN(const auto there, find(copy));
    return cluster_->rename(there, name);
  }
  [[nodiscard]] Status grow(const Metadata& copy, uint64_t size_bytes) override {
    TRY_ASSIGN(const auto there, find(copy));
    return cluster_->resize(there, size_bytes);
  }
  [[nodiscard]] Status set(const Metadata& copy, const volume::Provision& provision) override {
    TRY_ASSIGN(const auto there, find(copy));
    return cluster_->set(there, provision);
  }
  [[nodiscard]] Result<std::shared_ptr<device::BlockDevice>> open(const Metadata& copy) override {
    TRY_ASSIGN(const auto there, find(copy));
    TRY_ASSIGN(auto disk, cluster_->open(there));
    TRY(disk->begin_writing());
    return std::shared_ptr<device::BlockDevice>(disk.release(), [](volume::ClusterDisk* written) {
      const std::unique_ptr<volume::ClusterDisk> closed(written);
      closed->end_writing();
    });
  }

 private:
  [[nodiscard]] Result<volume::ClusterVolume> find(const Metadata& copy) {
    TRY_ASSIGN(std::vector<volume::ClusterVolume> all, cluster_->list());
    for (volume::ClusterVolume& one : all) {
      if (one.metadata.id == copy.id) return std::move(one);
    }
    return Error(Code::kNotFound, "its copy is not there any more");
  }

  const std::unique_ptr<volume::ClusterVolumes> cluster_;
};

class FolderDestination final : public VolumeDestination {
 public:
  FolderDestination(io::FileSystem& files, std::string root, bool in_use)
      : files_(files), folder_(files, std::move(root)), in_use_(in_use) {}

  // Completes changes interrupted by a crash. If the folder is in use, its catalogue has recovered
  // its own volumes and may be creating one now.
  [[nodiscard]] Status recover() {
    TRY_ASSIGN(const auto names, in_use_ ? files_.list(folder_.root()) : folder_.open_all());
    for (const std::string& name : names) {
      if (in_use_ && !files_.info(io::join_path(folder_.path(name), volume::kStoreFile)).ok()) {
        continue;
      }
      if (volume::check_volume_name(name).ok()) TRY(folder_.recover(name));
    }
    return {};
  }

  [[nodiscard]] Result<std::vector<Metadata>> list() override {
    TRY_ASSIGN(const std::vector<std::string> names, files_.list(folder_.root()));
    std::vector<Metadata> out;
    for (const std::string& name : names) {
      if (!volume::check_volume_name(name).ok()) continue;
      // An unreadable volume keeps its name, so create() reports the conflict.
      if (auto one = folder_.read(name); one.ok()) out.push_back(std::move(*one));
    }
    return out;
  }
  [[nodiscard]] Status create(const Metadata& copy) override {
    if (files_.info(folder_.path(copy.name)).ok()) {
      return Error(Code::kAlreadyExists,
                   fmt::format("{} is there already: move it away", folder_.path(copy.name)));
    }
    if (!in_use_) return folder_.create(copy);
    const Bytes store = as_bytes(volume::kDrivesStore);
    return folder_.create(
        copy, {{std::string(volume::kStoreFile), ByteVector(store.begin(), store.end())}});
  }
  [[nodiscard]] Status remove(const Metadata& copy) override { return folder_.remove(copy); }
  [[nodiscard]] Status rename(const Metadata& copy, const std::string& name) override {
    TRY(folder_.rename(copy, name));
    return {};
  }
  [[nodiscard]] Status grow(const Metadata& copy, uint64_t size_bytes) override {
    TRY(folder_.grow(copy, size_bytes));
    return {};
  }
  [[nodiscard]] Status set(const Metadata& copy, const volume::Provision& provision) override {
    Metadata changed = copy;
    changed.provision = provision;
    return folder_.store(changed);
  }
  [[nodiscard]] Result<std::shared_ptr<device::BlockDevice>> open(const Metadata& copy) override {
    const std::string path = folder_.image_path(copy.name);
    TRY_ASSIGN(auto file, files_.open(path, {.write = true, .direct = true}));
    TRY_ASSIGN(auto image, device::FileDevice::open(std::move(file), path));
    return std::shared_ptr<device::BlockDevice>(std::move(image));
  }

 private:
  io::FileSystem& files_;
  const volume::VolumeFolder folder_;
  const bool in_use_;
};

}  // namespace

std::unique_ptr<VolumeDestination> cluster_destination(
    std::unique_ptr<volume::ClusterVolumes> cluster) {
  return std::make_unique<ClusterDestination>(std::move(cluster));
}

Result<std::unique_ptr<VolumeDestination>> folder_destination(io::FileSystem& files,
                                                              std::string root, bool in_use) {
  auto destination = std::make_unique<FolderDestination>(files, std::move(root), in_use);
  TRY(destination->recover());
  return std::unique_ptr<VolumeDestination>(std::move(destination));
}

}  // namespace strata::migration
