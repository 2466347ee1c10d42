// ClusterVolumes: the interface to volumes whose data and metadata are in a cluster, shared with
// peers. blockdev/volume/rbd implements it on Ceph.
//
// Thread rule: from any thread. Everything but `pool` and `address` waits for the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/metadata.h"
#include "common/base/bytes.h"
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"

namespace strata::volume {

struct ClusterVolume {
  Metadata metadata;
  std::string image = {};        // the image's id in the cluster; unchanged by a rename
  std::string writer = {};       // the peer that writes to it, if one does
  uint64_t allocated_bytes = 0;  // as far as it is known
  bool image_missing = false;    // at the last check
  std::string user = {};         // a peer that has it open, if one does
  uint64_t evictions = 0;        // counts ClusterVolumes::evict
  std::string use_stamp = {};    // changes whenever it is opened, closed or claimed
};

// Error reason: a peer has changed the volume since it was listed.
inline constexpr std::string_view kChangedReason = "volume_changed";

// A snapshot kept by the cluster itself, as opposed to those of blockdev/volume/snapshot.
struct ClusterSnapshot {
  std::string name;
  uint64_t size_bytes = 0;
  int64_t created_ms = 0;
  JSON_FIELDS(ClusterSnapshot, name, size_bytes, created_ms)
};

// Name prefix of the cluster snapshots that Strata takes for its own use.
inline constexpr std::string_view kOwnClusterSnapshot = "strata-";

struct ByteRange {
  uint64_t offset = 0;
  uint64_t length = 0;
};

// The disk of a volume that is open on this server.
class ClusterDisk : public device::BlockDevice {
 public:
  // Makes this server the only writer; call before the first write. An unresponsive previous writer
  // is fenced first, so none of its writes can arrive later. kConflict, naming the writer, if it is
  // alive.
  [[nodiscard]] virtual Status begin_writing() = 0;
  // The same for a client that may never write: an unresponsive writer is not fenced until the
  // first write. That write waits, and fails with -EPERM if the writer comes back.
  [[nodiscard]] virtual Status begin_writing_lazily() { return begin_writing(); }
  // One call ends any number of calls to the two above.
  virtual void end_writing() noexcept = 0;
  // The volume has grown, perhaps through a peer.
  virtual void set_size(uint64_t size_bytes) noexcept = 0;
  // True if a peer has taken over. All requests then fail permanently.
  [[nodiscard]] virtual bool lost() const noexcept = 0;
  // True if a flush has failed since the open, so acknowledged writes may be lost.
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
  // The volume's name for Ceph's tools: "rbd:POOL/NAME".
  [[nodiscard]] virtual std::string address(const ClusterVolume& volume) const = 0;
  // `changed` is called on an internal thread when list() may have changed. Replaces the previous
  // callback.
  virtual void on_change(std::function<void()> changed) = 0;
  // Makes operations in flight fail soon.
  virtual void stop() noexcept = 0;

  [[nodiscard]] virtual Result<std::vector<ClusterVolume>> list() = 0;
  // By the first digits of its id.
  [[nodiscard]] virtual Result<std::optional<ClusterVolume>> find(const std::string& id) = 0;
  // Empty if no volume has the name.
  [[nodiscard]] virtual Result<std::string> id_of(const std::string& name) = 0;
  // The volume becomes visible to all servers once it is filled. kAlreadyExists if the name is
  // taken.
  [[nodiscard]] virtual Status create(const Metadata& metadata, const Fill& fill) = 0;
  // These fail with kConflict if a peer has just changed the volume; the first two also while a
  // peer uses it.
  [[nodiscard]] virtual Status remove(const ClusterVolume& volume) = 0;
  [[nodiscard]] virtual Status rename(const ClusterVolume& volume, const std::string& name) = 0;
  [[nodiscard]] virtual Status resize(const ClusterVolume& volume, uint64_t size_bytes) = 0;
  [[nodiscard]] virtual Status set(const ClusterVolume& volume, const Provision& provision) = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<ClusterDisk>> open(const ClusterVolume& volume) = 0;
  // Makes any removal based on an earlier listing fail. kNotFound if the volume is already removed.
  [[nodiscard]] virtual Status claim(const ClusterVolume& volume) = 0;
  // Asks all servers to disconnect the volume's clients; does not wait for that.
  [[nodiscard]] virtual Status evict(const ClusterVolume& volume) = 0;

  // Oldest first.
  [[nodiscard]] virtual Result<std::vector<ClusterSnapshot>> snapshots(
      const ClusterVolume& volume) = 0;
  // A point-in-time snapshot, even while any server writes.
  [[nodiscard]] virtual Status take_snapshot(const ClusterVolume& volume,
                                             const std::string& name) = 0;
  [[nodiscard]] virtual Status remove_snapshot(const ClusterVolume& volume,
                                               const std::string& name) = 0;
  // The volume must be unused.
  [[nodiscard]] virtual Status roll_back(const ClusterVolume& volume, const std::string& name) = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<device::BlockDevice>> open_snapshot(
      const ClusterVolume& volume, const std::string& name) = 0;
  // Where the snapshot `to` may differ from `from`, or, if that is empty, from zeroes; ascending.
  [[nodiscard]] virtual Result<std::vector<ByteRange>> changes(const ClusterVolume& volume,
                                                               const std::string& from,
                                                               const std::string& to) = 0;
};

}  // namespace strata::volume
