// VolumeDestination: the folder or cluster that receives volume copies during a migration. No
// catalogue serves the copies yet.
//
// Thread rule: one thread at a time; every call blocks.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/metadata.h"
#include "common/runtime/io/file_system.h"

namespace strata::migration {

// A unique temporary name for a copy.
[[nodiscard]] inline std::string interim_name(const volume::Metadata& copy) {
  return "move-" + copy.id;
}

class VolumeDestination {
 public:
  virtual ~VolumeDestination() = default;
  // All volumes, including those that are not copies.
  [[nodiscard]] virtual Result<std::vector<volume::Metadata>> list() = 0;
  // Creates a zero-filled volume. kAlreadyExists if the name is taken.
  [[nodiscard]] virtual Status create(const volume::Metadata& copy) = 0;
  // The remaining methods take the copy's current metadata.
  [[nodiscard]] virtual Status remove(const volume::Metadata& copy) = 0;
  [[nodiscard]] virtual Status rename(const volume::Metadata& copy, const std::string& name) = 0;
  [[nodiscard]] virtual Status grow(const volume::Metadata& copy, uint64_t size_bytes) = 0;
  [[nodiscard]] virtual Status set(const volume::Metadata& copy,
                                   const volume::Provision& provision) = 0;
  // Opens the copy for writing. Destroy the device before this destination.
  [[nodiscard]] virtual Result<std::shared_ptr<device::BlockDevice>> open(
      const volume::Metadata& copy) = 0;
};

[[nodiscard]] std::unique_ptr<VolumeDestination> cluster_destination(
    std::unique_ptr<volume::ClusterVolumes> cluster);

// root: the folder of a catalogue. in_use: a server on Ceph is using the folder; it leaves the
// copies to the server on drives that replaces it. `files` outlives the result.
[[nodiscard]] Result<std::unique_ptr<VolumeDestination>> folder_destination(io::FileSystem& files,
                                                                            std::string root,
                                                                            bool in_use);

}  // namespace strata::migration
