// ClusterSnapshotter: makes one snapshot of a volume in a cluster, also while other gateways write.
//
//   claim      as for a volume on this host (snapshotter.h)
//   instant    a snapshot that the cluster takes. For one moment with other volumes, all servers
//              hold back new requests to all of them first
//   copy       what the cluster says has changed since its snapshot of the last time; without one,
//              all that holds data
//   manifest   then the cluster's snapshot stays, as the base of the next time, and the old one
//              goes
//
// The base is with the volume, so the next snapshot copies only changes whichever gateway makes it.
// So is the instant: another gateway can resume a snapshot whose own has stopped or died.
//
// Thread rule: run by one thread, which blocks; progress and cancel from any other.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/snapshot/repository.h"
#include "blockdev/snapshot/snapshotter.h"
#include "blockdev/volume/cluster_volumes.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

inline constexpr std::chrono::seconds kClusterPauseMax{10};

class ClusterSnapshotter {
 public:
  // Requests to the volume wait for up to kClusterPauseMax on every server, or go on again.
  using Pause = std::function<Status(bool on)>;
  // Whether a snapshot that ends unfinished now is left to another gateway, with its instant.
  using IsLeft = std::function<bool()>;
  // What is handed in by reference outlives this.
  ClusterSnapshotter(volume::ClusterVolumes& cluster, volume::ClusterVolume volume,
                     Repository& repository, const io::Clock& clock, JobProgress& progress,
                     Pause pause, IsLeft is_left)
      : cluster_(cluster),
        volume_(std::move(volume)),
        repository_(repository),
        clock_(clock),
        progress_(progress),
        pause_(std::move(pause)),
        is_left_(std::move(is_left)) {}

  [[nodiscard]] Result<chunks::Manifest> run(const Snapshotter::Request& request);

 private:
  // A snapshot of the cluster's, and the manifest that was made of it.
  struct Base {
    std::string snapshot;
    chunks::Manifest manifest;
    std::vector<uint32_t> suspects = {};  // its chunks that count as changed, ascending
  };
  [[nodiscard]] Result<std::optional<Base>> find_base(const std::string& instant);
  [[nodiscard]] Result<chunks::Manifest> run_claimed(const Snapshotter::Request& request,
                                                     const std::string& claim);
  [[nodiscard]] Status take_together(const std::string& instant, CommonInstant& common);
  [[nodiscard]] Result<chunks::Manifest> copy(const Snapshotter::Request& request,
                                              const std::string& claim, const std::string& instant,
                                              const std::optional<Base>& base);
  [[nodiscard]] Status copy_chunk(uint32_t chunk, Bytes bytes, const std::optional<Base>& base);
  [[nodiscard]] Status pause_for_rate();
  void remove_old(const std::string& instant, const std::optional<Base>& base);

  volume::ClusterVolumes& cluster_;
  const volume::ClusterVolume volume_;
  Repository& repository_;
  const io::Clock& clock_;
  JobProgress& progress_;
  const Pause pause_;
  const IsLeft is_left_;
  Mutex mutex_;
  std::vector<chunks::ManifestEntry> entries_ GUARDED_BY(mutex_);
  uint64_t new_bytes_ GUARDED_BY(mutex_) = 0;
  worker::TokenBucket bucket_ GUARDED_BY(mutex_){0};
};

// The cluster's snapshot for the manifest of that id and name; nothing if there is none.
[[nodiscard]] Result<std::optional<volume::ClusterSnapshot>> find_instant(
    volume::ClusterVolumes& cluster, const volume::ClusterVolume& volume, const std::string& id,
    const std::string& name);

// The chunks that the ranges touch, ascending. The ranges are.
[[nodiscard]] std::vector<uint32_t> chunks_in(const std::vector<volume::ByteRange>& ranges);

}  // namespace strata::snapshot
