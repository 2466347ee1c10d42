// EC2 calls that describe regions, zones and account attributes.
#include <algorithm>
#include <set>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kZoneLetters = "abcdef";
constexpr size_t kRegionBytesMax = 64;

constexpr std::pair<std::string_view, std::string_view> kAccountAttributes[] = {
    {"supported-platforms", "VPC"}, {"default-vpc", "none"}, {"max-instances", "1000"}};

// "use1" of "us-east-1".
std::string short_region(std::string_view region) {
  const size_t first = region.find('-');
  const size_t last = region.rfind('-');
  if (first == last) return std::string(region);
  const std::string_view direction = region.substr(first + 1, last - first - 1);
  std::string out(region.substr(0, first));
  // "southeast" is "se", "east" is "e".
  for (const std::string_view part : {"north", "south", "central", "east", "west"}) {
    if (direction.find(part) != std::string_view::npos) out += part.front();
  }
  return out.append(region.substr(last + 1));
}

// All values of these parameters, whether given singly or as lists.
std::set<std::string> named_by(const Ec2Call& call, std::initializer_list<const char*> names) {
  std::set<std::string> out;
  for (const char* const name : names) {
    for (std::string& one : call.list(name)) out.insert(std::move(one));
  }
  return out;
}

template <typename T, typename List, typename Find>
Result<std::vector<T>> select_in_region(const Ec2Call& call, const Ec2Call::Ids& ids,
                                        const List& list, const Find& find,
                                        Error (*missing)(std::string_view id)) {
  std::vector<T> out;
  if (ids.empty()) {
    TRY_ASSIGN(out, list());
    std::erase_if(out, [&](const T& one) { return !one.is_in(call.connection.region); });
    return out;
  }
  for (const std::string& id : ids) {
    if (std::ranges::count(out, id, &T::id) != 0) continue;
    TRY_ASSIGN(T one, find(id));
    if (!one.is_in(call.connection.region)) return missing(id);
    out.push_back(std::move(one));
  }
  std::ranges::sort(out, {}, &T::id);
  return out;
}

}  // namespace

Result<std::vector<CloudVolume>> Ec2Call::volumes_in_region(const Ids& ids) const {
  return select_in_region<CloudVolume>(
      *this, ids, [&] { return volumes.list(account()); },
      [&](const std::string& id) { return volumes.find(account(), id); }, no_volume);
}

Result<std::vector<CloudSnapshot>> Ec2Call::snapshots_in_region(const Ids& ids) const {
  return select_in_region<CloudSnapshot>(
      *this, ids, [&] { return snapshots.list(account()); },
      [&](const std::string& id) { return snapshots.describe(account(), id); }, no_snapshot);
}

Result<std::vector<CloudInstance>> Ec2Call::instances_in_region(const Ids& ids) const {
  return select_in_region<CloudInstance>(
      *this, ids, [&] { return cloud_instances(deps(), account()); },
      [&](const std::string& id) { return find_instance(deps(), account(), id); }, no_instance);
}

std::string zone_id(std::string_view zone) {
  return short_region(zone.substr(0, zone.size() - 1)) + "-az" +
         std::to_string(zone.back() - 'a' + 1);
}

std::vector<std::string> zones_of(const Ec2Call& call) {
  std::vector<std::string> out;
  if (call.connection.region.size() > kRegionBytesMax) return out;
  for (const char letter : kZoneLetters) out.push_back(call.region() + letter);
  return out;
}

Result<std::string> find_zone(const Ec2Call& call, const std::string& name, const std::string& id,
                              std::string_view reason) {
  for (const std::string& zone : zones_of(call)) {
    if ((name.empty() || name == zone) && (id.empty() || id == zone_id(zone))) return zone;
  }
  return cloud::error(reason, "The zone '" + (name.empty() ? id : name).substr(0, 64) +
                                  "' does not exist in the region " + call.region().substr(0, 64) +
                                  ".");
}

Result<std::set<std::string>> named_zones(const Ec2Call& call, std::string_view names,
                                          std::string_view ids) {
  std::set<std::string> wanted;
  for (const std::string& name : call.list(names)) {
    TRY_ASSIGN(std::string zone, find_zone(call, name, "", cloud::kValue));
    wanted.insert(std::move(zone));
  }
  for (const std::string& id : call.list(ids)) {
    TRY_ASSIGN(std::string zone, find_zone(call, "", id, cloud::kValue));
    wanted.insert(std::move(zone));
  }
  return wanted;
}

Status check_region(const Ec2Call& call) {
  const std::string_view region = call.connection.region;
  std::set<std::string> ids =
      named_by(call, {"InstanceId", "InstanceSpecification.InstanceId", "ResourceId", "SnapshotId",
                      "SourceVolumeId", "VolumeId"});
  for (const std::string& item : call.items("BlockDeviceMapping", ".DeviceName")) {
    ids.insert(call.text(item + ".Ebs.SnapshotId"));
  }
  for (const std::string& id : ids) {
    if (id.starts_with(kVolumePrefix)) {
      const auto found = call.volumes.find(call.account(), id);
      if (!found.ok() && found.error().code != Code::kNotFound) return found.error();
      if (found.ok() && !found->is_in(region)) return cloud::no_volume(id);
    } else if (id.starts_with(kSnapshotPrefix)) {
      const auto found = call.snapshots.find(call.account(), id);
      if (found.ok() && !found->metadata.is_in(region)) return cloud::no_snapshot(id);
    } else if (id.starts_with(exports::kInstancePrefix)) {
      const auto found = find_instance(call.deps(), call.account(), id);
      if (found.ok() && !found->is_in(region)) return cloud::no_instance(id);
    }
  }
  return {};
}

Status describe_availability_zones(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kZoneFilters));
  TRY_ASSIGN(const auto wanted, named_zones(call, "ZoneName", "ZoneId"));
  codec::XmlWriter& xml = call.xml;
  xml.open("availabilityZoneInfo");
  for (const std::string& zone : zones_of(call)) {
    const FilterAttributes info{.values = {{"group-name", call.region()},
                                           {"opt-in-status", "opt-in-not-required"},
                                           {"region-name", call.region()},
                                           {"state", "available"},
                                           {"zone-id", zone_id(zone)},
                                           {"zone-name", zone},
                                           {"zone-type", "availability-zone"}}};
    if ((!wanted.empty() && !wanted.contains(zone)) || !filters.matches_all(info)) continue;
    xml.open("item").element("zoneName", zone).element("zoneState", "available");
    xml.element("regionName", call.region()).element("zoneId", zone_id(zone));
    xml.element("groupName", call.region()).element("networkBorderGroup", call.region());
    xml.element("optInStatus", "opt-in-not-required").element("zoneType", "availability-zone");
    xml.open("messageSet").close().close();
  }
  xml.close();
  return {};
}

// Lists the caller's region first, then the regions in which the account has resources.
Status describe_regions(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kRegionFilters));
  TRY_ASSIGN(const auto volumes, call.volumes.list(call.account()));
  TRY_ASSIGN(const auto snapshots, call.snapshots.list(call.account()));
  std::set<std::string> others;
  for (const CloudVolume& one : volumes) others.insert(one.metadata.region);
  for (const CloudSnapshot& one : snapshots) others.insert(one.metadata.region);
  others.erase("");
  others.erase(call.region());
  std::vector<std::string> regions = {call.region()};
  regions.insert(regions.end(), others.begin(), others.end());
  const std::set<std::string> wanted = named_by(call, {"RegionName"});
  for (const std::string& name : wanted) {
    if (std::ranges::count(regions, name) != 0) continue;
    return cloud::error(cloud::kValue,
                        "Invalid region: there is nothing in " + name.substr(0, 64) + ".");
  }
  call.xml.open("regionInfo");
  for (const std::string& region : regions) {
    const std::string endpoint = "ec2." + region + ".amazonaws.com";
    const FilterAttributes info{.values = {{"endpoint", endpoint},
                                           {"opt-in-status", "opt-in-not-required"},
                                           {"region-name", region}}};
    if ((!wanted.empty() && !wanted.contains(region)) || !filters.matches_all(info)) continue;
    call.xml.open("item").element("regionName", region).element("regionEndpoint", endpoint);
    call.xml.element("optInStatus", "opt-in-not-required").close();
  }
  call.xml.close();
  return {};
}

Status describe_account_attributes(Ec2Call& call) {
  const std::vector<std::string> wanted = call.list("AttributeName");
  call.xml.open("accountAttributeSet");
  for (const auto& [name, value] : kAccountAttributes) {
    if (!wanted.empty() && !is_one_of(name, wanted)) continue;
    call.xml.open("item").element("attributeName", name).open("attributeValueSet");
    call.xml.open("item").element("attributeValue", value).close().close().close();
  }
  call.xml.close();
  return {};
}

}  // namespace strata::cloud
