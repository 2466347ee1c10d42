// VolumeHooks: lets another library, such as blockdev/volume/snapshot, put layers over every
// volume's image and run background work on it without being a client.
//
// Thread rule: from any thread; never called with the catalogue's own locks held, but wrap() is
// called while the volume is being opened: it does not lease or hold volumes.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/device/block_device.h"
#include "common/base/bytes.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/result.h"

namespace strata::volume {

struct FsckReport;
struct VolumeInfo;

// A volume that is being opened.
struct OpenVolume {
  std::string name;
  std::string id;
  std::string folder;                              // where its files are
  std::optional<crypto::SealedKey> data_key = {};  // its image is encrypted with it
};

class VolumeHooks {
 public:
  virtual ~VolumeHooks() = default;
  // Wraps the image in the device that clients get. It lives until the last lease and hold end.
  [[nodiscard]] virtual Result<std::unique_ptr<device::BlockDevice>> wrap(
      const OpenVolume& volume, std::unique_ptr<device::BlockDevice> image) = 0;
  // Whether the files that wrap() needs are sound. The volume is closed; nothing is changed.
  [[nodiscard]] virtual Status check_files(const OpenVolume& /*volume*/) { return {}; }
  // After check_files() failed: repairs them if that loses no data, and says whether it did.
  [[nodiscard]] virtual Result<bool> repair_files(const OpenVolume& /*volume*/) { return false; }
  // Looks for bit rot, and adds to the report what it found and what it could not check. An error
  // says why nothing was checked. The volume may be in use.
  [[nodiscard]] virtual Status check_data(const VolumeInfo& /*volume*/, FsckReport& /*report*/) {
    return Error(Code::kUnsupported, "this server keeps no snapshots");
  }
  // The volume is about to be removed: interruptible background work releases its hold, and takes
  // no new one for some seconds.
  virtual void release_holds(const std::string& volume_id) = 0;
  // The volume was removed on request. Not called for one whose files have only gone missing. It
  // does not change the catalogue.
  virtual void removed(const std::string& /*volume_id*/) {}
};

// An extra file that is created with a new volume, beside its image and metadata.
struct SeedFile {
  std::string name;
  ByteVector bytes;
};

}  // namespace strata::volume
