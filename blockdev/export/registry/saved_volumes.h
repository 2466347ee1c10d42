// The volumes and instances in a saved state. Their snapshots and the records of the clouds' APIs
// are objects, and are saved with those.
//
// Thread rule: from any thread that may block, one at a time.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "blockdev/export/registry/extent_file.h"
#include "blockdev/export/registry/instances.h"
#include "blockdev/export/registry/memory_exports.h"
#include "blockdev/export/registry/power_cuts.h"
#include "blockdev/export/registry/ublk_devices.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "blockdev/volume/metadata.h"
#include "blockdev/volume/snapshot/service.h"

namespace strata::exports {

struct SavedVolumeDeps {
  io::FileSystem& files;
  volume::Catalog& catalog;
  snapshot::SnapshotService& snapshots;
  Instances& instances;
  UblkDevices& devices;
  VhostExports& machines;
  MemoryExports& in_memory;
  PowerCuts& power;
  std::string catalog_folder;
  std::string extents_folder;  // has the extent files, named by their checksums
};

struct SavedVolume {
  std::string metadata{};                      // as its file has it
  std::map<std::string, std::string> seeds{};  // in base64, by name
  JSON_FIELDS(SavedVolume, required(metadata), seeds)
};

struct SavedVolumes {
  std::vector<SavedVolume> volumes{};
  std::map<std::string, uint64_t> in_memory{};  // sizes
  std::string extents{};    // the file with the data of both, in this order; empty without any
  std::string instances{};  // as their file has them
  JSON_FIELDS(SavedVolumes, volumes, in_memory, extents, required(instances))
};

// Names what a state cannot hold: kBusy for a job or a client, which may soon end, else kConflict.
[[nodiscard]] Status check_volumes_can_be_saved(const SavedVolumeDeps& deps);
// Also fails as the above. The extent file is durable when it returns.
[[nodiscard]] Result<SavedVolumes> save_volumes(const SavedVolumeDeps& deps);
// Removes the extent files but those that `needed` returns. It is not called if there are none.
[[nodiscard]] Status remove_extent_files(
    const SavedVolumeDeps& deps, const std::function<Result<std::set<std::string>>()>& needed);

// Saved volumes that have been checked against this server.
class CheckedVolumes {
 public:
  // kCorrupt for what save_volumes() would not return; kConflict for other volumes in memory.
  [[nodiscard]] static Result<std::unique_ptr<CheckedVolumes>> check(SavedVolumeDeps deps,
                                                                     const SavedVolumes& saved);
  // Removes the images that were made and not used.
  ~CheckedVolumes();
  CheckedVolumes(const CheckedVolumes&) = delete;
  CheckedVolumes& operator=(const CheckedVolumes&) = delete;

  // Copy the extent file out of and into the folder, and verify it.
  using Sink = std::function<Status(Bytes bytes)>;
  [[nodiscard]] Status export_data(const Sink& out) const;
  [[nodiscard]] Status import_data(const ExtentSource& in) const;

  // The first step of a restore, which takes the time and the space. It changes no volume.
  [[nodiscard]] Status make_images();
  // The second, after wipe_volumes().
  [[nodiscard]] Status put_back();

 private:
  struct Volume {
    volume::Metadata metadata;
    std::vector<volume::SeedFile> seeds;
  };
  explicit CheckedVolumes(SavedVolumeDeps deps) : deps_(std::move(deps)) {}
  [[nodiscard]] Status add_volume(const SavedVolume& saved);
  [[nodiscard]] Status copy_data(const ExtentSource& in, const Sink& out) const;
  [[nodiscard]] Status visit_data(const VisitExtent& visit) const;
  [[nodiscard]] Status fill_memory() const;
  [[nodiscard]] std::string image_path(size_t index) const;

  const SavedVolumeDeps deps_;
  std::vector<Volume> volumes_;
  std::vector<device::BlockDevice*> in_memory_;
  std::vector<uint64_t> sizes_;  // of both
  std::string extents_;
  InstanceList instances_;
  size_t images_ = 0;  // made so far
};

}  // namespace strata::exports
