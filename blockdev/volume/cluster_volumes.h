// ClusterVolumes: volumes whose bytes and records are in a cluster, where other gateways use them
// too. blockdev/rbd has them on Ceph.
//
// Thread rule: from any thread. Everything but `pool` and `address` waits for the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/metadata.h"
#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::volume {

struct ClusterVolume {
  Metadata metadata;
  std::string image = {};        // what the cluster calls its bytes; renaming leaves it as it is
  std::string writer = {};       // the other gateway that writes to it, if one does
  uint64_t allocated_bytes = 0;  // as far as it is known
  bool image_missing = false;    // at the last look
  std::string user = {};         // another gateway that has it open, if one does
  uint64_t evictions = 0;        // counts ClusterVolumes::evict
  std::string use_stamp = {};    // changes whenever it is opened, closed or claimed
};

// Of errors: another gateway has changed the volume since it was listed.
inline constexpr std::string_view kChangedReason = "volume_changed";

// One that the cluster keeps; not to be confused with those of blockdev/snapshot.
struct ClusterSnapshot {
  std::string name;
  uint64_t size_bytes = 0;
  int64_t created_ms = 0;
};

// What Strata calls the snapshots that it needs itself begins so.
inline constexpr std::string_view kOwnClusterSnapshot = "strata-";

struct ByteRange {
  uint64_t offset = 0;
  uint64_t length = 0;
};

// The disk of a volume that is open on this gateway.
class ClusterDisk : public device::BlockDevice {
 public:
  // Before the first write: from here on no other gateway writes. One that did and does not answer
  // any more is fenced first, so that nothing of it arrives later. kConflict, naming it, if it
  // lives.
  [[nodiscard]] virtual Status begin_writing() = 0;
  // For a client that may never write. The same, but a gateway that does not answer is left alone
  // until the first write. That waits for it, and fails with -EPERM if it comes back.
  [[nodiscard]] virtual Status offer_writing() { return begin_writing(); }
  // Once for any number of those two.
  virtual void end_writing() noexcept = 0;
  // The volume has grown, perhaps through another gateway.
  virtual void set_size(uint64_t size_bytes) noexcept = 0;
  // It answers nothing but errors for good: another gateway has taken over.
  [[nodiscard]] virtual bool lost() const noexcept = 0;
  // Since it was opened: answered writes may be lost.
  [[nodiscard]] virtual bool flush_failed() const noexcept { return false; }
};

// Fills a new volume. Thread rule: from any number of threads.
class ClusterWriter {
 public:
  virtual ~ClusterWriter() = default;
  [[nodiscard]] virtual Status write(uint64_t offset, Bytes bytes) = 0;
};

class ClusterVolumes {
 public:
  using Fill = std::function<Status(ClusterWriter& into)>;
  virtual ~ClusterVolumes() = default;

  [[nodiscard]] virtual std::string pool() const = 0;
  // How programs of the cluster's name the volume: "rbd:POOL/NAME".
  [[nodiscard]] virtual std::string address(const ClusterVolume& volume) const = 0;
  // changed: called from a thread of this when a list may have news, until another one is given.
  virtual void on_change(std::function<void()> changed) = 0;
  // What is under way ends soon, with an error.
  virtual void stop() noexcept = 0;

  [[nodiscard]] virtual Result<std::vector<ClusterVolume>> list() = 0;
  // A volume is there when it has been filled, and on all gateways. kAlreadyExists.
  [[nodiscard]] virtual Status create(const Metadata& metadata, const Fill& fill) = 0;
  // These are kConflict if another gateway has changed the volume just now, and the first two while
  // it is used there.
  [[nodiscard]] virtual Status remove(const ClusterVolume& volume) = 0;
  [[nodiscard]] virtual Status rename(const ClusterVolume& volume, const std::string& name) = 0;
  [[nodiscard]] virtual Status resize(const ClusterVolume& volume, uint64_t size_bytes) = 0;
  [[nodiscard]] virtual Status set(const ClusterVolume& volume, const Provision& provision) = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<ClusterDisk>> open(const ClusterVolume& volume) = 0;
  // No removal succeeds of the volume as it was listed before. kNotFound if one has.
  [[nodiscard]] virtual Status claim(const ClusterVolume& volume) = 0;
  // Asks all gateways to disconnect the volume's clients; does not wait for that.
  [[nodiscard]] virtual Status evict(const ClusterVolume& volume) = 0;

  // Oldest first.
  [[nodiscard]] virtual Result<std::vector<ClusterSnapshot>> snapshots(
      const ClusterVolume& volume) = 0;
  // Of one moment, also while any gateway writes.
  [[nodiscard]] virtual Status take_snapshot(const ClusterVolume& volume,
                                             const std::string& name) = 0;
  [[nodiscard]] virtual Status remove_snapshot(const ClusterVolume& volume,
                                               const std::string& name) = 0;
  // Nobody uses the volume.
  [[nodiscard]] virtual Status roll_back(const ClusterVolume& volume, const std::string& name) = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<device::BlockDevice>> open_snapshot(
      const ClusterVolume& volume, const std::string& name) = 0;
  // Where the snapshot `to` may differ from `from`, or, if that is empty, from zeroes; ascending.
  [[nodiscard]] virtual Result<std::vector<ByteRange>> changes(const ClusterVolume& volume,
                                                               const std::string& from,
                                                               const std::string& to) = 0;
};

}  // namespace strata::volume
