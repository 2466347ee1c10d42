// The Compute Engine routing table, path matching, and the check for unsupported parameters.
#include "blockdev/api/gce/gce_methods.h"

#include <algorithm>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_names.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kPathPartsMax = 12;

constexpr GceMethod kGceMethods[] = {
    {"disks.aggregatedList", "GET", "aggregated/disks", list_all_disks, "ec2:DescribeVolumes", "",
     kAllParameters},
    {"disks.createSnapshot", "POST", "zones/*/disks/*/createSnapshot", create_disk_snapshot,
     "ec2:CreateSnapshot", "description labels name snapshotType sourceDisk zone"},
    {"disks.delete", "DELETE", "zones/*/disks/*", delete_disk, "ec2:DeleteVolume"},
    {"disks.get", "GET", "zones/*/disks/*", get_disk, "ec2:DescribeVolumes"},
    {"disks.insert", "POST", "zones/*/disks", insert_disk, "ec2:CreateVolume",
     "description labels name provisionedIops provisionedThroughput sizeGb sourceDisk "
     "sourceImage sourceSnapshot type zone"},
    {"disks.list", "GET", "zones/*/disks", list_disks, "ec2:DescribeVolumes", "", kListParameters},
    {"disks.resize", "POST", "zones/*/disks/*/resize", resize_disk, "ec2:ModifyVolume", "sizeGb"},
    {"disks.setLabels", "POST", "zones/*/disks/*/setLabels", set_disk_labels, "ec2:CreateTags",
     "labelFingerprint labels"},
    {"disks.update", "PATCH", "zones/*/disks/*", update_disk, "ec2:ModifyVolume",
     "name provisionedIops provisionedThroughput sizeGb", "paths updateMask"},
    {"diskTypes.aggregatedList", "GET", "aggregated/diskTypes", list_all_disk_types,
     "ec2:DescribeVolumes", "", kAllParameters},
    {"diskTypes.get", "GET", "zones/*/diskTypes/*", get_disk_type, "ec2:DescribeVolumes"},
    {"diskTypes.list", "GET", "zones/*/diskTypes", list_disk_types, "ec2:DescribeVolumes", "",
     kListParameters},
    {"globalOperations.aggregatedList", "GET", "aggregated/operations", list_all_operations,
     "ec2:DescribeVolumes", "", kAllParameters},
    {"globalOperations.delete", "DELETE", "global/operations/*", delete_operation,
     "ec2:DescribeVolumes"},
    {"globalOperations.get", "GET", "global/operations/*", get_operation, "ec2:DescribeVolumes"},
    {"globalOperations.list", "GET", "global/operations", list_operations, "ec2:DescribeVolumes",
     "", kListParameters},
    {"globalOperations.wait", "POST", "global/operations/*/wait", wait_for_operation,
     "ec2:DescribeVolumes"},
    {"images.delete", "DELETE", "global/images/*", delete_image, "ec2:DeregisterImage"},
    {"images.get", "GET", "global/images/*", get_image, "ec2:DescribeImages"},
    {"images.getFromFamily", "GET", "global/images/family/*", get_image_of_family,
     "ec2:DescribeImages"},
    {"images.insert", "POST", "global/images", insert_image, "ec2:CreateImage",
     "description family labels name sourceDisk sourceSnapshot sourceType"},
    {"images.list", "GET", "global/images", list_images, "ec2:DescribeImages", "", kListParameters},
    {"images.setLabels", "POST", "global/images/*/setLabels", set_image_labels, "ec2:CreateTags",
     "labelFingerprint labels"},
    {"instances.aggregatedList", "GET", "aggregated/instances", list_all_instances,
     "ec2:DescribeInstances", "", kAllParameters},
    {"instances.attachDisk", "POST", "zones/*/instances/*/attachDisk", attach_disk,
     "ec2:AttachVolume", "deviceName mode source type"},
    {"instances.detachDisk", "POST", "zones/*/instances/*/detachDisk", detach_disk,
     "ec2:DetachVolume", "", "deviceName"},
    {"instances.get", "GET", "zones/*/instances/*", get_instance, "ec2:DescribeInstances"},
    {"instances.list", "GET", "zones/*/instances", list_instances, "ec2:DescribeInstances", "",
     kListParameters},
    {"projects.get", "GET", "", get_project, "ec2:DescribeAccountAttributes"},
    {"regions.get", "GET", "regions/*", get_region, "ec2:DescribeRegions"},
    {"regions.list", "GET", "regions", list_regions, "ec2:DescribeRegions", "", kListParameters},
    {"snapshots.delete", "DELETE", "global/snapshots/*", delete_snapshot_by_name,
     "ec2:DeleteSnapshot"},
    {"snapshots.get", "GET", "global/snapshots/*", get_snapshot, "ec2:DescribeSnapshots"},
    {"snapshots.insert", "POST", "global/snapshots", insert_snapshot, "ec2:CreateSnapshot",
     "description labels name snapshotType sourceDisk"},
    {"snapshots.list", "GET", "global/snapshots", list_snapshots, "ec2:DescribeSnapshots", "",
     kListParameters},
    {"snapshots.setLabels", "POST", "global/snapshots/*/setLabels", set_snapshot_labels,
     "ec2:CreateTags", "labelFingerprint labels"},
    {"zoneOperations.delete", "DELETE", "zones/*/operations/*", delete_operation,
     "ec2:DescribeVolumes"},
    {"zoneOperations.get", "GET", "zones/*/operations/*", get_operation, "ec2:DescribeVolumes"},
    {"zoneOperations.list", "GET", "zones/*/operations", list_operations, "ec2:DescribeVolumes", "",
     kListParameters},
    {"zoneOperations.wait", "POST", "zones/*/operations/*/wait", wait_for_operation,
     "ec2:DescribeVolumes"},
    {"zones.get", "GET", "zones/*", get_zone, "ec2:DescribeAvailabilityZones"},
    {"zones.list", "GET", "zones", list_zones, "ec2:DescribeAvailabilityZones", "",
     kListParameters},
    {"disks.addResourcePolicies", "POST", "zones/*/disks/*/addResourcePolicies"},
    {"disks.bulkInsert", "POST", "zones/*/disks/bulkInsert"},
    {"disks.bulkSetLabels", "POST", "zones/*/disks/bulkSetLabels"},
    {"disks.getIamPolicy", "GET", "zones/*/disks/*/getIamPolicy"},
    {"disks.removeResourcePolicies", "POST", "zones/*/disks/*/removeResourcePolicies"},
    {"disks.setIamPolicy", "POST", "zones/*/disks/*/setIamPolicy"},
    {"disks.startAsyncReplication", "POST", "zones/*/disks/*/startAsyncReplication"},
    {"disks.stopAsyncReplication", "POST", "zones/*/disks/*/stopAsyncReplication"},
    {"disks.stopGroupAsyncReplication", "POST", "zones/*/disks/stopGroupAsyncReplication"},
    {"disks.testIamPermissions", "POST", "zones/*/disks/*/testIamPermissions"},
    {"images.deprecate", "POST", "global/images/*/deprecate"},
    {"images.getIamPolicy", "GET", "global/images/*/getIamPolicy"},
    {"images.patch", "PATCH", "global/images/*"},
    {"images.setIamPolicy", "POST", "global/images/*/setIamPolicy"},
    {"images.testIamPermissions", "POST", "global/images/*/testIamPermissions"},
    {"instances.delete", "DELETE", "zones/*/instances/*"},
    {"instances.insert", "POST", "zones/*/instances"},
    {"instances.reset", "POST", "zones/*/instances/*/reset"},
    {"instances.setDiskAutoDelete", "POST", "zones/*/instances/*/setDiskAutoDelete"},
    {"instances.start", "POST", "zones/*/instances/*/start"},
    {"instances.stop", "POST", "zones/*/instances/*/stop"},
    {"instantSnapshots.insert", "POST", "zones/*/instantSnapshots"},
    {"instantSnapshots.list", "GET", "zones/*/instantSnapshots"},
    {"regionDisks.insert", "POST", "regions/*/disks"},
    {"regionDisks.list", "GET", "regions/*/disks"},
    {"snapshots.getIamPolicy", "GET", "global/snapshots/*/getIamPolicy"},
    {"snapshots.setIamPolicy", "POST", "global/snapshots/*/setIamPolicy"},
    {"snapshots.testIamPermissions", "POST", "global/snapshots/*/testIamPermissions"},
};

// Parameters and body members that every method accepts.
constexpr std::string_view kCommonParameters =
    "$alt $.xgafv alt fields key prettyPrint quotaUser requestId userIp";
constexpr std::string_view kCommonMembers = "kind";

bool is_project(std::string_view text) {
  constexpr size_t kProjectMax = 100;
  return !text.empty() && text.size() <= kProjectMax && std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == ':';
  });
}

// Matches a path against a pattern, and returns the values of its wildcards.
std::optional<std::vector<std::string>> names_in(std::string_view pattern,
                                                 std::span<const std::string> parts) {
  std::vector<std::string> names;
  for (const std::string& part : parts) {
    if (pattern.empty()) return std::nullopt;
    const size_t end = std::min(pattern.find('/'), pattern.size());
    const std::string_view expected = pattern.substr(0, end);
    pattern.remove_prefix(std::min(end + 1, pattern.size()));
    if (expected == "*") {
      names.push_back(part);
    } else if (expected != part) {
      return std::nullopt;
    }
  }
  return pattern.empty() ? std::optional(std::move(names)) : std::nullopt;
}

bool has_word(std::string_view words, std::string_view word) {
  while (!words.empty()) {
    const size_t end = std::min(words.find(' '), words.size());
    if (words.substr(0, end) == word) return true;
    words.remove_prefix(std::min(end + 1, words.size()));
  }
  return false;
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
    const size_t end = std::min(raw_path.find('/'), raw_path.size());
    auto part = codec::uri_decode(raw_path.substr(0, end));
    if (!part || part->empty() || !codec::is_utf8(*part) || parts.size() == kPathPartsMax) {
      return none;
    }
    parts.push_back(std::move(*part));
    raw_path.remove_prefix(std::min(end + 1, raw_path.size()));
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
  for (const auto& [name, value] : body.items()) {
    if (has_word(kCommonMembers, name) || has_word(method.members, name)) continue;
    if (is_empty_value(value)) continue;
    return gce_invalid("resource." + name, value.is_string() ? value.get<std::string>() : "",
                       "This server does not serve the field.");
  }
  return {};
}

}  // namespace strata::cloud
