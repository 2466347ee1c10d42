// CloudMetadata: the attributes of a volume, snapshot or image that only the cloud APIs use, such
// as owner, tags and client token.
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
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"

namespace strata::cloud {

using CloudTags = std::map<std::string, std::string, std::less<>>;
inline constexpr size_t kCloudTagsMax = 50;
// The internal account that owns the temporary snapshots behind volume copies, which hides them
// from clients. It may read all snapshots. Their description is the volume's id.
inline constexpr const char* kCopyAccount = "copies";

// The last change of a volume's type, size or speed.
struct VolumeModification {
  struct Values {
    std::string type;
    uint64_t gib = 0;
    uint64_t iops = 0;        // 0: the type has none
    uint64_t throughput = 0;  // MiB a second; 0: the type has none
    JSON_FIELDS(Values, type, gib, iops, throughput)
  };
  Values from;
  Values to;
  int64_t when_ms = 0;
  JSON_FIELDS(VolumeModification, from, to, when_ms)
};

// One entry of a machine image's block device mapping.
struct ImageDevice {
  std::string device;    // "/dev/sda1"
  std::string snapshot;  // "snap-..."
  uint64_t gib = 0;
  std::string type;  // of the volume
  bool ends_with_machine = true;
  uint64_t iops = 0;        // 0: the type's default
  uint64_t throughput = 0;  // MiB a second; 0: the type's default
  JSON_FIELDS(ImageDevice, device, snapshot, gib, type, ends_with_machine, omit_empty(iops),
              omit_empty(throughput))
};
struct MachineImageInfo {
  std::string name;
  std::string family = {};        // Google's image family, which resolves to its newest image
  std::string architecture = {};  // "x86_64", "arm64"
  std::string root_device = {};   // one of the devices
  std::vector<ImageDevice> devices = {};
  // What its operating system supports, by EC2's element, such as "bootMode". Only shown.
  std::map<std::string, std::string, std::less<>> features = {};
  JSON_FIELDS(MachineImageInfo, name, family, architecture, root_device, devices,
              omit_empty(features))
};

// A finished attachment, kept while it is reported as detaching.
struct EndedAttachment {
  std::string instance;
  std::string device;
  int64_t since_ms = 0;
  int64_t until_ms = 0;
  JSON_FIELDS(EndedAttachment, instance, device, since_ms, until_ms)
};

// The plan for a volume that is still being copied, or being created on Ceph.
struct PendingCopy {
  std::string snapshot = {};  // of the source, made for this; empty: it has not begun
  std::string profile = {};
  uint64_t iops = 0;
  uint64_t bytes_per_second = 0;
  bool new_key = false;      // the copy gets its own data key, under CloudMetadata::key
  std::string problem = {};  // why it failed; empty: it has not
  JSON_FIELDS(PendingCopy, snapshot, profile, iops, bytes_per_second, new_key, problem)
};

// When a snapshot was archived and restored; 0: never.
struct SnapshotTiering {
  int64_t archived_ms = 0;
  int64_t restored_ms = 0;
  int64_t until_ms = 0;  // when a temporary restore expires
  JSON_FIELDS(SnapshotTiering, archived_ms, restored_ms, named("restored_until_ms", until_ms))

  [[nodiscard]] bool is_archived(int64_t now_ms) const noexcept {
    return archived_ms != 0 && (restored_ms == 0 || (until_ms != 0 && now_ms >= until_ms));
  }
};

struct CloudMetadata {
  std::string id;        // "vol-...", "snap-..."; empty: there is no record
  std::string whole_id;  // 32 hexadecimal digits; `id` has a prefix of them
  std::string host;      // the server that made it
  std::string owner;     // account; empty: that of the server's own keys
  // For APIs with client-chosen names: the name, and its scope ("projects/p/zones/z").
  std::string name;
  std::string scope;
  int64_t made_ms = 0;
  CloudTags tags;
  std::string token;    // ClientToken; empty: none
  std::string request;  // digest of the request parameters
  std::string description;
  std::string source;       // a volume's source snapshot, or a snapshot's source volume (id)
  std::string source_name;  // the client's name for the source; empty: its id
  std::string kind;         // of a snapshot: the type that its client named; empty: none
  uint64_t size_bytes = 0;  // of a snapshot or copy that is not complete yet
  std::string key;          // the master key of such an incomplete one, if it is encrypted
  std::vector<std::string> shared_with;  // accounts, or "all"
  std::string device;                    // the name that an attachment asked for
  std::string link;  // what the device is called in /dev/disk/by-id; empty: as EC2 calls it
  int64_t attached_ms = 0;
  std::optional<VolumeModification> modification;
  std::optional<MachineImageInfo> image;  // of a machine image
  // For a snapshot: when fast restore was enabled, so that its volumes are fetched whole before
  // they are available. For a volume: non-zero if it was restored that way. 0: off.
  int64_t fast_ms = 0;
  std::vector<std::string> fast_zones;  // where fast restore is enabled; empty: everywhere
  // Set by EC2's API. Empty: the resource appears in the first zone of every region.
  std::string region;
  std::string zone;
  std::string source_volume;  // of a volume that is a copy: "vol-..."
  std::optional<PendingCopy> copy;
  SnapshotTiering tiering;
  // For an incomplete snapshot: its job's progress, and the reason if it failed.
  unsigned percent = 0;
  std::string problem;
  // Set when the resource is already deleted for clients. For a volume: the server that removes it
  // once nothing reads it. For a snapshot: the server that got the request.
  std::string deleted_by;
  // The Ceph pool of a volume that all servers share. Empty: the volume is local to `host`.
  std::string pool;
  std::optional<EndedAttachment> ended;
  JSON_FIELDS(CloudMetadata, id, whole_id, host, owner, omit_empty(name),
              omit_empty(named("place", scope)), made_ms, tags, token, request, description, source,
              omit_empty(source_name), omit_empty(kind), size_bytes, key, shared_with, device,
              omit_empty(link), attached_ms, modification, image, omit_empty(fast_ms),
              omit_empty(fast_zones), omit_empty(region), omit_empty(zone),
              omit_empty(source_volume), copy, flat(tiering), omit_empty(percent),
              omit_empty(problem), omit_empty(deleted_by), omit_empty(pool), ended)

  [[nodiscard]] bool is_in(std::string_view that_region) const noexcept {
    return region.empty() || region == that_region;
  }
};

[[nodiscard]] std::string encode_metadata(const CloudMetadata& metadata);
// kCorrupt if the text is no metadata record. Missing members are left empty.
[[nodiscard]] Result<CloudMetadata> decode_metadata(Bytes text);

inline constexpr std::string_view kVolumePrefix = "vol-";
inline constexpr std::string_view kSnapshotPrefix = "snap-";
// The id of a volume or snapshot that has these 32 hexadecimal digits.
[[nodiscard]] std::string cloud_id(std::string_view prefix, std::string_view whole_id);
// The digits of an id that cloud_id() can give; empty for any other text.
[[nodiscard]] std::string id_digits(std::string_view prefix, std::string_view id);
// Checks the syntax only: the prefix and up to 32 hexadecimal digits.
[[nodiscard]] bool is_cloud_id(std::string_view prefix, std::string_view id) noexcept;

// Adds tags to a set. Errors have EC2's codes.
[[nodiscard]] Status merge_tags(CloudTags& into, const CloudTags& added);

}  // namespace strata::cloud
