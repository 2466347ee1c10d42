// Looks up disks, snapshots and images by their Compute Engine names, and renders them as JSON.
//
// A resource created by this API has the name it was given, in its project and zone. One created by
// EC2's API or the command line is in every project, in the server's own zone, under its name
// there.
// Thread rule: as the call.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "blockdev/api/gce/gce_call.h"

namespace strata::cloud {

struct GoogleDisk {
  std::string name;
  std::string zone;
  CloudVolume volume;
};
struct GoogleSnapshot {
  std::string name;
  CloudSnapshot snapshot;
};

[[nodiscard]] Result<std::vector<GoogleDisk>> disks_in(const GceCall& call);
[[nodiscard]] Result<std::vector<GoogleSnapshot>> snapshots_in(const GceCall& call);

// At least those of the call's project that are attached to the instance; empty: to any.
[[nodiscard]] Result<std::vector<GoogleDisk>> attached_disks(const GceCall& call,
                                                             const std::string& instance = {});
// By name, or by EC2's id. notFound if there is none.
[[nodiscard]] Result<GoogleDisk> find_disk(const GceCall& call, const std::string& zone,
                                           const std::string& name);
[[nodiscard]] Result<GoogleSnapshot> find_snapshot(const GceCall& call, const std::string& project,
                                                   const std::string& name);
// name: an image, or "family/NAME" for the family's newest image. In image_calls.cc.
[[nodiscard]] Result<CloudImage> find_google_image(const GceCall& call, const std::string& project,
                                                   const std::string& name);
// Like find_disk(), if policies allow the method on it.
[[nodiscard]] Result<GoogleDisk> permitted_disk(const GceCall& call, const std::string& zone,
                                                const std::string& name);
// The same for a body's sourceSnapshot and sourceImage, whose path they store.
[[nodiscard]] Result<CloudSnapshot> source_snapshot(const GceCall& call,
                                                    const std::string& reference,
                                                    std::string& path);
[[nodiscard]] Result<CloudImage> source_image(const GceCall& call, const std::string& reference,
                                              std::string& path);
// The disk that the call's path names, if policies allow the method on it.
[[nodiscard]] Result<GoogleDisk> disk_to_change(const GceCall& call);
[[nodiscard]] Result<GoogleSnapshot> snapshot_to_change(const GceCall& call);

// Replaces a resource's labels with the body's, if the client's label fingerprint is current.
using MetadataChange = std::function<Status(CloudMetadata& metadata)>;
[[nodiscard]] Result<MetadataChange> label_change(const GceCall& call);

void add_labels(nlohmann::json& resource, const CloudTags& labels);
[[nodiscard]] nlohmann::json disk_json(const GceCall& call, const GoogleDisk& disk);
[[nodiscard]] nlohmann::json snapshot_json(const GceCall& call, const GoogleSnapshot& snapshot);

// The server's own zone, and those that disks are in.
[[nodiscard]] std::set<std::string> known_zones(const GceCall& call,
                                                const std::vector<GoogleDisk>& disks);

// The values of CloudMetadata::scope for new resources.
[[nodiscard]] std::string zone_scope(const std::string& project, const std::string& zone);
[[nodiscard]] std::string global_scope(const std::string& project);

}  // namespace strata::cloud
