// VolumeMigration: copies the volumes of a catalogue to a destination while they are in use.
//
// Each pass copies the changes made before it reached each volume. Once the catalogue stops
// changing, a pass that finds no differences completes the migration.
//
// Thread rule: one thread at a time; every call blocks.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "blockdev/volume/catalog.h"
#include "blockdev/volume/migration/range_copy.h"
#include "blockdev/volume/migration/volume_destination.h"

namespace strata::migration {

// The volumes that need no copy, because the destination's server can use them where they are.
enum class SkippedVolumes { kNone, kInCluster, kOnHost, kAll };

// kConflict, naming the volume and what to do, if one cannot be copied.
[[nodiscard]] Status check_volumes_can_move(const volume::Catalog& catalog, SkippedVolumes skipped);

// Call once the catalogue refuses changes. Waits until earlier changes have finished and all writes
// to cluster volumes have reached the cluster; kTimeout at the deadline.
[[nodiscard]] Status drain_volumes(volume::Catalog& catalog, Deadline deadline);

class VolumeMigration {
 public:
  // The referenced objects outlive this.
  struct Deps {
    volume::Catalog& catalog;
    VolumeDestination& destination;
    SkippedVolumes skipped = SkippedVolumes::kNone;
    // The concatenated ids of the copies; other volumes at the destination are left alone.
    // `remember` stores this text durably for the next migration.
    std::string copies;
    std::function<Status(std::string copies)> remember;
  };
  explicit VolumeMigration(Deps deps) : deps_(std::move(deps)) {}

  // Does a bounded part of the pass, and returns true at its end. After that, or after a failure,
  // the next call begins a new pass.
  [[nodiscard]] Result<bool> step();
  void begin_again() noexcept { begins_ = true; }
  // Since the last pass began: volumes that were made, changed or removed.
  [[nodiscard]] uint64_t differences() const noexcept { return differences_; }
  [[nodiscard]] const Copied& copied() const noexcept { return copied_; }
  [[nodiscard]] Status remove_copies();

 private:
  struct Copy {
    volume::Metadata metadata;
    Differences left;
    std::string snapshot;  // of a volume in a cluster: what the copy is to hold
    bool in_cluster = false;
    bool scanned = false;  // checked for changes in this pass
  };
  using Volumes = std::map<std::string, volume::Metadata>;  // by id

  [[nodiscard]] Status plan();
  // Removes the copies that are not in `wanted`, and returns the rest.
  [[nodiscard]] Result<Volumes> prune(const Volumes& wanted);
  [[nodiscard]] Status sync_metadata(const volume::Metadata& wanted, const Volumes& there);
  [[nodiscard]] Status work_on(Copy& copy);
  [[nodiscard]] Status find_writes(Copy& copy);
  [[nodiscard]] Status find_writes_in_cluster(Copy& copy);
  [[nodiscard]] Result<Copied> copy_bytes(Copy& copy);

  Deps deps_;
  std::map<std::string, Copy> copies_;  // by id
  std::vector<std::string> waiting_;    // ids that this pass has not ended
  bool begins_ = true;
  uint64_t differences_ = 0;
  Copied copied_;
};

}  // namespace strata::migration
