// VolumeState: a volume's crash-safe change-tracking and hydration state, kept in its folder.
//
//   FOLDER/tracking    docs/internals/snapshot-format.md; missing if it never had a snapshot
//   FOLDER/changes-N   a generation of the bitmap of chunks that may have changed
//   FOLDER/hydration   the chunks of a lazily restored volume that are in the image
//   FOLDER/origin      the manifest of the snapshot that it is restored from
//
// State transitions during a snapshot:
//
//   tracks [A]  --prepare-->  [A, B]: a new, empty bitmap B counts too; marks still go to A
//               --switch-->   in memory only: marks go to B; A is frozen as the changes to copy
//               --finish-->   [B], base = the snapshot, once its manifest is durable
//               --abandon-->  A's bits are added to B, then [B] with the old base
//
// A crash leaves [A] or [A, B] with the old base, or [B] with the new one; all are valid. Two
// generations found at open are merged as in abandon.
//
// Thread rule: one thread at a time; calls block on files.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "blockdev/volume/snapshot/bitmap_file.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "blockdev/volume/snapshot/tracking.h"
#include "blockdev/volume/volume_hooks.h"
#include "common/runtime/io/file_system.h"

namespace strata::snapshot {

class VolumeState {
 public:
  // The file system outlives this. kCorrupt names the damaged file and what to do.
  [[nodiscard]] static Result<std::unique_ptr<VolumeState>> open(io::FileSystem& files,
                                                                 std::string folder,
                                                                 const std::string& volume_id);
  // Reads only the tracking file. If the volume has none, the result has no volume id.
  [[nodiscard]] static Result<Tracking> read_tracking(io::FileSystem& files,
                                                      const std::string& folder);
  // The seed files of a volume restored from the snapshot, with nothing fetched yet. reencrypted:
  // the image's bytes differ from the snapshot's, so that cannot be the base of the next snapshot.
  [[nodiscard]] static std::vector<volume::SeedFile> restored(const std::string& volume_id,
                                                              const repository::Manifest& manifest,
                                                              const std::string& location,
                                                              bool reencrypted = false);
  // The seed files of a copy of the volume that has all data in its image, and the same base.
  [[nodiscard]] static Result<std::vector<volume::SeedFile>> seeds_of_copy(
      io::FileSystem& files, const std::string& folder);
  // Whether seeds_of_copy() could have returned this file.
  [[nodiscard]] static bool is_seed_of_copy(const volume::SeedFile& seed,
                                            const std::string& volume_id);

  [[nodiscard]] const Tracking& tracking() const noexcept { return tracking_; }
  // Whether writes must be marked before they are made.
  [[nodiscard]] bool tracks() const noexcept { return current_ != nullptr; }
  [[nodiscard]] const Bitmap& marks() const noexcept { return current_->bits(); }
  // Durably marks the chunks as changed. Call only while tracks().
  [[nodiscard]] Status mark(std::span<const ChunkRange> ranges) { return current_->set(ranges); }

  // The state transitions shown at the top of this file.
  [[nodiscard]] Status prepare_snapshot();
  void switch_generation() noexcept;
  // The chunks that may have changed between the base and the switch; nullptr: all of them.
  [[nodiscard]] const Bitmap* frozen() const noexcept;
  [[nodiscard]] Status finish_snapshot(SnapshotReference base);
  [[nodiscard]] Status abandon_snapshot();

  // The origin's manifest for a lazily restored volume; otherwise nullptr.
  [[nodiscard]] const repository::Manifest* origin() const noexcept {
    return origin_ ? &*origin_ : nullptr;
  }
  [[nodiscard]] bool hydrated(uint64_t chunk) const noexcept {
    return hydration_ == nullptr || hydration_->bits().test(chunk);
  }
  // Durably marks the chunks as hydrated. Their data must already be flushed to the image.
  [[nodiscard]] Status mark_hydrated(std::span<const ChunkRange> ranges) {
    return hydration_->set(ranges);
  }
  // Everything is in the image: the origin is not needed any more.
  [[nodiscard]] Status end_hydration();

  // Finds the damage that open() would refuse, without changing a file.
  [[nodiscard]] static Status check(io::FileSystem& files, const std::string& folder,
                                    const std::string& volume_id);
  // Replaces a damaged tracking file by an empty one, so that the next snapshot reads everything.
  // False for other damage, and for a volume that may still need data of its origin.
  [[nodiscard]] static Result<bool> repair(io::FileSystem& files, const std::string& folder,
                                           const std::string& volume_id);

 private:
  VolumeState(io::FileSystem& files, std::string folder)
      : files_(files), folder_(std::move(folder)) {}
  [[nodiscard]] std::string path(std::string_view name) const;
  [[nodiscard]] std::string changes_path(uint64_t generation) const;
  [[nodiscard]] BitmapIdentity changes_identity(uint64_t generation) const;
  [[nodiscard]] Status load();
  [[nodiscard]] Status load_origin();
  [[nodiscard]] Status keep(const Tracking& tracking);
  void remove_quietly(const std::string& path) const;

  io::FileSystem& files_;
  const std::string folder_;
  Tracking tracking_;
  std::unique_ptr<BitmapFile> current_;  // what marks go to
  std::unique_ptr<BitmapFile> next_;     // prepared, before the switch
  std::unique_ptr<BitmapFile> frozen_;   // after the switch
  bool switched_ = false;                // between the switch and the end of a snapshot
  std::unique_ptr<BitmapFile> hydration_;
  std::optional<repository::Manifest> origin_;
};

}  // namespace strata::snapshot
