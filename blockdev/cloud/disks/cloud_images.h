// CloudImages: machine images (AMIs). An image is a named set of snapshots with a block device
// mapping. It holds no data of its own.
//
// An account sees its own and those that were shared with it. Error reasons are EC2's codes. Thread
// rule: from any thread that may block.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/cloud/disks/cloud_ground.h"
#include "blockdev/cloud/disks/cloud_notes.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"

namespace strata::cloud {

inline constexpr std::string_view kImagePrefix = "ami-";

struct CloudImage {
  std::string id;  // "ami-..."
  // The combined state of its snapshots.
  SnapshotState state = SnapshotState::kCompleted;
  CloudNote note;  // with `image`

  [[nodiscard]] const ImageFacts& facts() const { return *note.image; }
};

struct CloudImageWish {
  ImageFacts facts;  // sizes of 0 are those of the snapshots
  std::string description;
  CloudTags tags;
  std::vector<std::string> shared_with = {};
  std::string place = {};        // in which its name is unique, for APIs that have scopes
  std::string source_name = {};  // the client's name for its source
};

class CloudImages {
 public:
  // The snapshots outlive this.
  CloudImages(const CloudGround& ground, CloudSnapshots& snapshots);

  // Sorted by id.
  [[nodiscard]] Result<std::vector<CloudImage>> list(const std::string& account);
  [[nodiscard]] Result<CloudImage> find(const std::string& account, const std::string& id);
  // The same, and kDenied for one that is only shared with the account.
  [[nodiscard]] Result<CloudImage> find_own(const std::string& account, const std::string& id);

  // The name must be unique in the account, and each device's snapshot visible to the account.
  [[nodiscard]] Result<CloudImage> create(const std::string& account, CloudImageWish wish);
  // The snapshots stay.
  [[nodiscard]] Status remove(const std::string& account, const std::string& id);
  [[nodiscard]] Status edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudNote& note)>& change);
  // kSnapshotInUse if an image uses the snapshot. No new image can use it while the lock is held.
  [[nodiscard]] Result<std::unique_ptr<worker::PeerLock>> hold_unused(const std::string& snapshot);
  // Deletes a snapshot unless an image uses it.
  [[nodiscard]] Status remove_snapshot(const std::string& account, const std::string& snapshot);

 private:
  [[nodiscard]] CloudImage joined(const CloudNote& note,
                                  const std::vector<CloudSnapshot>& snapshots) const;
  const CloudGround ground_;
  CloudSnapshots& snapshots_;
  CloudNotes notes_;
};

}  // namespace strata::cloud
