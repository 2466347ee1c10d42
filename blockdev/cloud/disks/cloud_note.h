// CloudNote: what the API of a cloud was told of a volume or a snapshot, and what only it knows.
//
// Thread rule: plain data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::cloud {

using CloudTags = std::map<std::string, std::string, std::less<>>;
inline constexpr size_t kCloudTagsMax = 50;

// The last change of a volume's type, size or speed.
struct VolumeModification {
  struct Values {
    std::string type;
    uint64_t gib = 0;
    uint64_t iops = 0;        // 0: the type has none
    uint64_t throughput = 0;  // MiB a second; 0: the type has none
  };
  Values from;
  Values to;
  int64_t when_ms = 0;
};

// Of a machine image: a disk that a machine made of it would have.
struct ImageDevice {
  std::string device;    // "/dev/sda1"
  std::string snapshot;  // "snap-..."
  uint64_t gib = 0;
  std::string type;  // of the volume
  bool ends_with_machine = true;
};
struct ImageFacts {
  std::string name;
  std::string family = {};        // images of which the newest is meant; Google has them
  std::string architecture = {};  // "x86_64", "arm64"
  std::string root_device = {};   // one of the devices
  std::vector<ImageDevice> devices = {};
};

// An attachment that is over, while it is shown as ending.
struct EndedAttachment {
  std::string instance;
  std::string device;
  int64_t since_ms = 0;
  int64_t until_ms = 0;
};

// Of a volume that is to be a copy of another, or is being made in a cluster, until it is there.
struct PendingCopy {
  std::string snapshot = {};  // of the source, made for this; empty: it has not begun
  std::string profile = {};
  uint64_t iops = 0;
  uint64_t bytes_per_second = 0;
  bool new_key = false;      // the copy gets a data key of its own, under the note's `key`
  std::string problem = {};  // why it failed; empty: it has not
};

// Of a snapshot: when it went to the archive and came back. 0: it has not.
struct SnapshotTiering {
  int64_t archived_ms = 0;
  int64_t restored_ms = 0;
  int64_t until_ms = 0;  // when it is in the archive again

  [[nodiscard]] bool is_archived(int64_t now_ms) const noexcept {
    return archived_ms != 0 && (restored_ms == 0 || (until_ms != 0 && now_ms >= until_ms));
  }
};

struct CloudNote {
  std::string id;        // "vol-...", "snap-..."; empty: there is no note
  std::string whole_id;  // 32 hexadecimal digits, which `id` begins as
  std::string host;      // the server that made it
  std::string owner;     // account; empty: that of the server's own keys
  // Of an API whose clients choose names: the name, and where it counts ("projects/p/zones/z").
  std::string name;
  std::string place;
  int64_t made_ms = 0;
  CloudTags tags;
  std::string token;    // ClientToken; empty: none
  std::string request;  // digest of what was asked with it
  std::string description;
  std::string source;       // of a volume its snapshot's id, of a snapshot its volume's
  std::string source_name;  // what an API with names called it; empty: its id
  std::string kind;         // of a snapshot: the type that its client named; empty: none
  uint64_t size_bytes = 0;  // of a snapshot or copy that is not complete yet
  std::string key;          // the master key of such a one, if it is encrypted
  std::vector<std::string> shared_with;  // accounts, or "all"
  std::string device;                    // the name that an attachment asked for
  std::string link;  // what the device is called in /dev/disk/by-id; empty: as EC2 calls it
  int64_t attached_ms = 0;
  std::optional<VolumeModification> modification;
  std::optional<ImageFacts> image;  // of a machine image
  // Fast restore: since when volumes of a snapshot are fetched whole before they are available. Of
  // a volume: that it is one of those. 0: not.
  int64_t fast_ms = 0;
  std::vector<std::string> fast_zones;  // where that holds; empty: everywhere
  // Where EC2's API made it; empty: it is in every region, and there in the first zone.
  std::string region;
  std::string zone;
  std::string source_volume;  // of a volume that is a copy: "vol-..."
  std::optional<PendingCopy> copy;
  SnapshotTiering tiering;
  // Of a snapshot that is not complete: how far its job is, and why it failed; empty: it has not.
  unsigned percent = 0;
  std::string problem;
  // Of a volume that is gone for clients: the server that removes it once nothing reads it.
  // Of such a snapshot: the server that was asked to delete it.
  std::string deleted_by;
  // Of a volume that all servers of the store look after: where it is. Empty: `host` has it.
  std::string pool;
  std::optional<EndedAttachment> ended;

  [[nodiscard]] bool is_in(std::string_view that_region) const noexcept {
    return region.empty() || region == that_region;
  }
};

[[nodiscard]] std::string encode_note(const CloudNote& note);
// kCorrupt for what is no note. What is missing is empty.
[[nodiscard]] Result<CloudNote> decode_note(Bytes text);

inline constexpr std::string_view kVolumePrefix = "vol-";
inline constexpr std::string_view kSnapshotPrefix = "snap-";
// The id of a volume or snapshot that has these 32 hexadecimal digits.
[[nodiscard]] std::string cloud_id(std::string_view prefix, std::string_view whole_id);
// Whether it could be one: the prefix and up to 32 hexadecimal digits.
[[nodiscard]] bool is_cloud_id(std::string_view prefix, std::string_view id) noexcept;

// Adds tags to others; the reasons are EC2's.
[[nodiscard]] Status merge_tags(CloudTags& into, const CloudTags& added);

}  // namespace strata::cloud
