// Regions, zones, and what an account is told of itself.
#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/ec2/ec2_answers.h"
#include "blockdev/cloud/ec2/ec2_filters.h"
#include "blockdev/cloud/ec2/ec2_operations.h"
#include "blockdev/cloud/ec2/ec2_places.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kZoneFilters[] = {"group-name", "opt-in-status", "region-name", "state",
                                             "zone-id",    "zone-name",     "zone-type"};
constexpr std::string_view kRegionFilters[] = {"endpoint", "opt-in-status", "region-name"};

struct AccountAttribute {
  std::string_view name;
  std::string_view value;
};
constexpr AccountAttribute kAccountAttributes[] = {
    {"supported-platforms", "VPC"}, {"default-vpc", "none"}, {"max-instances", "1"}};

bool names_another(const std::vector<std::string>& names, const std::string& ours) {
  return std::ranges::any_of(names, [&](const std::string& one) { return one != ours; });
}

}  // namespace

std::string zone_id(std::string_view region) {
  std::string out;
  const size_t first = region.find('-');
  const size_t last = region.rfind('-');
  if (first == std::string_view::npos || first == last) return std::string(region) + "-az1";
  const std::string_view direction = region.substr(first + 1, last - first - 1);
  out.append(region.substr(0, first));
  // "southeast" is "se", "east" is "e".
  for (const std::string_view part : {"north", "south", "central", "east", "west"}) {
    if (direction.find(part) != std::string_view::npos) out += part.front();
  }
  return out.append(region.substr(last + 1)).append("-az1");
}

Status describe_availability_zones(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kZoneFilters));
  const std::string id = zone_id(call.region());
  if (names_another(call.list("ZoneName"), call.zone()) || names_another(call.list("ZoneId"), id)) {
    return cloud::error(cloud::kValue, "Invalid availability zone: there is " + call.zone() + ".");
  }
  codec::XmlWriter& xml = call.xml;
  xml.open("availabilityZoneInfo");
  if (filters.hold({.values = {{"group-name", call.region()},
                               {"opt-in-status", "opt-in-not-required"},
                               {"region-name", call.region()},
                               {"state", "available"},
                               {"zone-id", id},
                               {"zone-name", call.zone()},
                               {"zone-type", "availability-zone"}}})) {
    xml.open("item").element("zoneName", call.zone()).element("zoneState", "available");
    xml.element("regionName", call.region()).element("zoneId", id);
    xml.element("groupName", call.region()).element("networkBorderGroup", call.region());
    xml.element("optInStatus", "opt-in-not-required").element("zoneType", "availability-zone");
    xml.open("messageSet").close().close();
  }
  xml.close();
  return {};
}

Status describe_regions(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kRegionFilters));
  if (names_another(call.list("RegionName"), call.region())) {
    return cloud::error(cloud::kValue, "Invalid region: there is " + call.region() + ".");
  }
  const std::string endpoint = "ec2." + call.region() + ".amazonaws.com";
  call.xml.open("regionInfo");
  if (filters.hold({.values = {{"endpoint", endpoint},
                               {"opt-in-status", "opt-in-not-required"},
                               {"region-name", call.region()}}})) {
    call.xml.open("item").element("regionName", call.region()).element("regionEndpoint", endpoint);
    call.xml.element("optInStatus", "opt-in-not-required").close();
  }
  call.xml.close();
  return {};
}

Status describe_account_attributes(Ec2Call& call) {
  const std::vector<std::string> wanted = call.list("AttributeName");
  call.xml.open("accountAttributeSet");
  for (const auto& [name, value] : kAccountAttributes) {
    if (!wanted.empty() && std::ranges::find(wanted, name) == wanted.end()) continue;
    call.xml.open("item").element("attributeName", name).open("attributeValueSet");
    call.xml.open("item").element("attributeValue", value).close().close().close();
  }
  call.xml.close();
  return {};
}

}  // namespace strata::cloud
