// VolumeService: deletes, renames and resizes volumes, taking their attachments and exports into
// account. Both the control socket and the cloud APIs use it.
//
// Copies share the same state. Thread rule: from any thread that may block.
#pragma once

#include <string>

#include "blockdev/volume/catalog.h"

namespace strata::exports {

class Instances;
class PowerCuts;
class UblkDevices;
class VhostExports;

// Users of volumes that the catalogue does not know about. Each may be null.
struct VolumeUsers {
  Instances* instances = nullptr;
  UblkDevices* devices = nullptr;
  VhostExports* machines = nullptr;
  PowerCuts* power = nullptr;
};

class VolumeService {
 public:
  // All outlive every copy.
  explicit VolumeService(volume::Catalog& catalog, VolumeUsers users = {})
      : catalog_(catalog), users_(users) {}

  // For operations that affect no user: create, show, check, and setting limits.
  [[nodiscard]] volume::Catalog& catalog() const noexcept { return catalog_; }
  // Null: there are none.
  [[nodiscard]] PowerCuts* power_cuts() const noexcept { return users_.power; }

  // Both: kConflict for a volume that is attached to an instance, a ublk device, or a virtual
  // machine's disk. They wait a moment for a client that is leaving. An armed power cut of a volume
  // without clients is cancelled.
  [[nodiscard]] Status remove(const std::string& name) const;
  [[nodiscard]] Result<volume::VolumeInfo> rename(const std::string& name,
                                                  const std::string& to) const;
  // The kernel and virtual machines are told of the new size.
  [[nodiscard]] Result<volume::VolumeInfo> resize(const std::string& name,
                                                  uint64_t size_bytes) const;
  // kConflict as for remove(), but ignoring connected clients.
  [[nodiscard]] Status check_unclaimed(const std::string& name) const;

 private:
  void cancel_idle_cut(const std::string& name) const;

  volume::Catalog& catalog_;
  VolumeUsers users_;
};

}  // namespace strata::exports
