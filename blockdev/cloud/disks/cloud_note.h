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
  uint64_t size_bytes = 0;  // of a snapshot that is not complete yet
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
