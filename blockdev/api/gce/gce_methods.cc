// The Compute Engine routing table, path matching, and the check for unsupported parameters.
#include "blockdev/api/gce/gce_methods.h"

#include <algorithm>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/update_mask.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

using namespace gateway::presets;
using nlohmann::json;

constexpr size_t kPathPartsMax = 12;

// clang-format off
constexpr GceMethod kGceMethods[] = {
    {{"disks.aggregatedList", kFreeList, "ec2:DescribeVolumes"}, "GET", "aggregated/disks", list_disks, "", kAllParameters},
    {{"disks.createSnapshot", kFreeWrite, "ec2:CreateSnapshot"}, "POST", "zones/*/disks/*/createSnapshot", create_disk_snapshot,
     "description labels name snapshotType sourceDisk zone"},
    {{"disks.delete", kDeletes, "ec2:DeleteVolume"}, "DELETE", "zones/*/disks/*", delete_disk},
    {{"disks.get", kFreeGet, "ec2:DescribeVolumes"}, "GET", "zones/*/disks/*", get_disk},
    {{"disks.insert", kFreeWrite, "ec2:CreateVolume"}, "POST", "zones/*/disks", insert_disk,
     "description labels name provisionedIops provisionedThroughput sizeGb sourceDisk sourceImage sourceSnapshot type "
     // Output only, from a client that read another disk.
     "creationTimestamp id labelFingerprint lastAttachTimestamp selfLink sourceDiskId sourceSnapshotId status users zone",
     "sourceImage"},
    {{"disks.list", kFreeList, "ec2:DescribeVolumes"}, "GET", "zones/*/disks", list_disks, "", kListParameters},
    {{"disks.resize", kFreeWrite, "ec2:ModifyVolume"}, "POST", "zones/*/disks/*/resize", resize_disk, "sizeGb"},
    {{"disks.setLabels", kFreeWrite, "ec2:CreateTags"}, "POST", "zones/*/disks/*/setLabels", set_disk_labels, "labelFingerprint labels"},
    {{"disks.update", kFreeWrite, "ec2:ModifyVolume"}, "PATCH", "zones/*/disks/*", update_disk,
     "name provisionedIops provisionedThroughput sizeGb", "paths updateMask"},
    {{"diskTypes.aggregatedList", kFreeList, "ec2:DescribeVolumes"}, "GET", "aggregated/diskTypes", list_disk_types, "", kAllParameters},
    {{"diskTypes.get", kFreeGet, "ec2:DescribeVolumes"}, "GET", "zones/*/diskTypes/*", get_disk_type},
    {{"diskTypes.list", kFreeList, "ec2:DescribeVolumes"}, "GET", "zones/*/diskTypes", list_disk_types, "", kListParameters},
    {{"globalOperations.aggregatedList", kFreeList, "ec2:DescribeVolumes"}, "GET", "aggregated/operations", list_operations, "", kAllParameters},
    {{"globalOperations.delete", kDeletes, "ec2:DescribeVolumes"}, "DELETE", "global/operations/*", delete_operation},
    {{"globalOperations.get", kFreeGet, "ec2:DescribeVolumes"}, "GET", "global/operations/*", get_operation},
    {{"globalOperations.list", kFreeList, "ec2:DescribeVolumes"}, "GET", "global/operations", list_operations, "", kListParameters},
    {{"globalOperations.wait", kFreeGet, "ec2:DescribeVolumes"}, "POST", "global/operations/*/wait", wait_for_operation},
    {{"images.delete", kDeletes, "ec2:DeregisterImage"}, "DELETE", "global/images/*", delete_image},
    {{"images.get", kFreeGet, "ec2:DescribeImages"}, "GET", "global/images/*", get_image},
    {{"images.getFromFamily", kFreeGet, "ec2:DescribeImages"}, "GET", "global/images/family/*", get_image_of_family},
    {{"images.insert", kFreeWrite, "ec2:CreateImage"}, "POST", "global/images", insert_image,
     "description family labels name sourceDisk sourceImage sourceSnapshot sourceType", "forceCreate"},
    {{"images.list", kFreeList, "ec2:DescribeImages"}, "GET", "global/images", list_images, "", kListParameters},
    {{"images.setLabels", kFreeWrite, "ec2:CreateTags"}, "POST", "global/images/*/setLabels", set_image_labels, "labelFingerprint labels"},
    {{"instances.aggregatedList", kFreeList, "ec2:DescribeInstances"}, "GET", "aggregated/instances", list_instances, "", kAllParameters},
    {{"instances.attachDisk", kFreeWrite, "ec2:AttachVolume"}, "POST", "zones/*/instances/*/attachDisk", attach_disk, "deviceName mode source type"},
    {{"instances.detachDisk", kFreeWrite, "ec2:DetachVolume"}, "POST", "zones/*/instances/*/detachDisk", detach_disk, "", "deviceName"},
    {{"instances.get", kFreeGet, "ec2:DescribeInstances"}, "GET", "zones/*/instances/*", get_instance},
    {{"instances.list", kFreeList, "ec2:DescribeInstances"}, "GET", "zones/*/instances", list_instances, "", kListParameters},
    {{"projects.get", kFreeGet, "ec2:DescribeAccountAttributes"}, "GET", "", get_project},
    {{"regions.get", kFreeGet, "ec2:DescribeRegions"}, "GET", "regions/*", get_region},
    {{"regions.list", kFreeList, "ec2:DescribeRegions"}, "GET", "regions", list_regions, "", kListParameters},
    {{"snapshots.delete", kDeletes, "ec2:DeleteSnapshot"}, "DELETE", "global/snapshots/*", delete_snapshot_by_name},
    {{"snapshots.get", kFreeGet, "ec2:DescribeSnapshots"}, "GET", "global/snapshots/*", get_snapshot},
    {{"snapshots.insert", kFreeWrite, "ec2:CreateSnapshot"}, "POST", "global/snapshots", insert_snapshot, "description labels name snapshotType sourceDisk"},
    {{"snapshots.list", kFreeList, "ec2:DescribeSnapshots"}, "GET", "global/snapshots", list_snapshots, "", kListParameters},
    {{"snapshots.setLabels", kFreeWrite, "ec2:CreateTags"}, "POST", "global/snapshots/*/setLabels", set_snapshot_labels, "labelFingerprint labels"},
    {{"zoneOperations.delete", kDeletes, "ec2:DescribeVolumes"}, "DELETE", "zones/*/operations/*", delete_operation},
    {{"zoneOperations.get", kFreeGet, "ec2:DescribeVolumes"}, "GET", "zones/*/operations/*", get_operation},
    {{"zoneOperations.list", kFreeList, "ec2:DescribeVolumes"}, "GET", "zones/*/operations", list_operations, "", kListParameters},
    {{"zoneOperations.wait", kFreeGet, "ec2:DescribeVolumes"}, "POST", "zones/*/operations/*/wait", wait_for_operation},
    {{"zones.get", kFreeGet, "ec2:DescribeAvailabilityZones"}, "GET", "zones/*", get_zone},
    {{"zones.list", kFreeList, "ec2:DescribeAvailabilityZones"}, "GET", "zones", list_zones, "", kListParameters},
    {{"disks.addResourcePolicies", kFreeWrite}, "POST", "zones/*/disks/*/addResourcePolicies"},
    {{"disks.bulkInsert", kFreeWrite.not_idempotent()}, "POST", "zones/*/disks/bulkInsert"},
    {{"disks.bulkSetLabels", kFreeWrite}, "POST", "zones/*/disks/bulkSetLabels"},
    {{"disks.getIamPolicy", kFreeGet}, "GET", "zones/*/disks/*/getIamPolicy"},
    {{"disks.removeResourcePolicies", kFreeWrite}, "POST", "zones/*/disks/*/removeResourcePolicies"},
    {{"disks.setIamPolicy", kFreeWrite}, "POST", "zones/*/disks/*/setIamPolicy"},
    {{"disks.startAsyncReplication", kFreeWrite}, "POST", "zones/*/disks/*/startAsyncReplication"},
    {{"disks.stopAsyncReplication", kFreeWrite}, "POST", "zones/*/disks/*/stopAsyncReplication"},
    {{"disks.stopGroupAsyncReplication", kFreeWrite}, "POST", "zones/*/disks/stopGroupAsyncReplication"},
    {{"disks.testIamPermissions", kFreeGet}, "POST", "zones/*/disks/*/testIamPermissions"},
    {{"images.deprecate", kFreeWrite}, "POST", "global/images/*/deprecate"},
    {{"images.getIamPolicy", kFreeGet}, "GET", "global/images/*/getIamPolicy"},
    {{"images.patch", kFreeWrite}, "PATCH", "global/images/*"},
    {{"images.setIamPolicy", kFreeWrite}, "POST", "global/images/*/setIamPolicy"},
    {{"images.testIamPermissions", kFreeGet}, "POST", "global/images/*/testIamPermissions"},
    {{"instances.delete", kDeletes}, "DELETE", "zones/*/instances/*"},
    {{"instances.insert", kFreeWrite}, "POST", "zones/*/instances"},
    {{"instances.reset", kFreeWrite}, "POST", "zones/*/instances/*/reset"},
    {{"instances.setDiskAutoDelete", kFreeWrite}, "POST", "zones/*/instances/*/setDiskAutoDelete"},
    {{"instances.start", kFreeWrite}, "POST", "zones/*/instances/*/start"},
    {{"instances.stop", kFreeWrite}, "POST", "zones/*/instances/*/stop"},
    {{"instantSnapshots.insert", kFreeWrite}, "POST", "zones/*/instantSnapshots"},
    {{"instantSnapshots.list", kFreeList}, "GET", "zones/*/instantSnapshots"},
    {{"regionDisks.insert", kFreeWrite}, "POST", "regions/*/disks"},
    {{"regionDisks.list", kFreeList}, "GET", "regions/*/disks"},
    {{"snapshots.getIamPolicy", kFreeGet}, "GET", "global/snapshots/*/getIamPolicy"},
    {{"snapshots.setIamPolicy", kFreeWrite}, "POST", "global/snapshots/*/setIamPolicy"},
    {{"snapshots.testIamPermissions", kFreeGet}, "POST", "global/snapshots/*/testIamPermissions"},
};
// clang-format on

// Parameters and body members that every method accepts.
constexpr std::string_view kCommonParameters =
    "$alt $fields $.xgafv alt fields key prettyPrint quotaUser requestId userIp";
constexpr std::string_view kCommonMembers = "kind";

bool is_project(std::string_view text) {
  constexpr size_t kProjectMax = 100;
  return !text.empty() && text.size() <= kProjectMax && std::ranges::all_of(text, [](char c) {
    return is_lower(c) || is_digit(c) || c == '-' || c == '.' || c == ':';
  });
}

// Matches a path against a pattern, and returns the values of its wildcards.
std::optional<std::vector<std::string>> names_in(std::string_view pattern,
                                                 std::span<const std::string> parts) {
  std::vector<std::string> names;
  for (const std::string& part : parts) {
    if (pattern.empty()) return std::nullopt;
    const std::string_view expected = take_until(pattern, '/');
    if (expected == "*") {
      names.push_back(part);
    } else if (expected != part) {
      return std::nullopt;
    }
  }
  return pattern.empty() ? std::optional(std::move(names)) : std::nullopt;
}

// Whether the member asks for what every disk has anyway.
bool is_default_setting(std::string_view member, const json& value) {
  if (member == "physicalBlockSizeBytes") return value == "4096" || value == 4096;
  return member == "accessMode" && value == "READ_WRITE_SINGLE";
}

// Client libraries send members with empty values, which count as absent.
bool is_empty_value(const json& value) {
  if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    return text.empty() || text == "0";
  }
  return value.is_null() || value == false || value == 0 ||
         ((value.is_object() || value.is_array()) && value.empty());
}

}  // namespace

std::span<const GceMethod> gce_methods() noexcept {
  return kGceMethods;
}

Result<GceRoute> find_gce_method(std::string_view http_method, std::string_view raw_path) {
  Error none = gce_error(gce::kNotFound, "The requested URL was not found on this server.");
  // Some clients join an address that ends in a slash with a path that begins with one.
  while (raw_path.starts_with("//")) raw_path.remove_prefix(1);
  if (!raw_path.starts_with(kGcePrefix)) return none;
  raw_path.remove_prefix(kGcePrefix.size());
  std::vector<std::string> parts;
  while (!raw_path.empty()) {
    auto part = codec::uri_decode(take_until(raw_path, '/'));
    if (!part || part->empty() || !codec::is_utf8(*part) || parts.size() == kPathPartsMax) {
      return none;
    }
    parts.push_back(std::move(*part));
  }
  if (parts.size() < 2 || parts[0] != "projects") return none;
  if (!is_project(parts[1])) return gce_invalid("project", parts[1], "It is no project's name.");
  GceRoute out{nullptr, parts[1], {}};
  for (const GceMethod& one : kGceMethods) {
    if (one.http_method != http_method) continue;
    auto names = names_in(one.path, std::span(parts).subspan(2));
    // A literal segment wins over a wildcard: a disk may have the name of a method.
    if (!names || (out.method != nullptr && names->size() >= out.names.size())) continue;
    out.method = &one;
    out.names = std::move(*names);
  }
  if (out.method == nullptr) return none;
  if (out.method->path.starts_with("zones/") && !is_google_zone(out.names[0])) {
    return gce_invalid("zone", out.names[0], "Unknown zone.");
  }
  return out;
}

Status check_gce_request(const GceMethod& method, const gateway::Parameters& query,
                         const json& body) {
  for (const auto& [name, value] : query.all()) {
    if (has_word(kCommonParameters, name) || has_word(method.parameters, name)) continue;
    if (value.empty() || ascii_iequals(value, "false")) continue;
    return gce_invalid(name, value, "This server does not serve the parameter.");
  }
  const UpdateMask mask = method.http_method == "PATCH" ? UpdateMask(query) : UpdateMask();
  for (const auto& [name, value] : body.items()) {
    if (has_word(kCommonMembers, name) || has_word(method.members, name)) continue;
    if (is_empty_value(value) || is_default_setting(name, value) || !mask.selects(name)) continue;
    return gce_invalid("resource." + name, value.is_string() ? value.get<std::string>() : "",
                       "This server does not serve the field.");
  }
  return {};
}

}  // namespace strata::cloud
