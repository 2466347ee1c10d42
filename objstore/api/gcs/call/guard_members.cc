// Validates the ipFilter and encryption enforcement members of a bucket.
#include "objstore/api/gcs/call/guard_members.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/network.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"

namespace strata::gcs {

namespace {

constexpr size_t kRangesMax = 200;  // of one filter
constexpr size_t kVpcNetworksMax = 25;
constexpr size_t kRangeBytesMax = 64;
constexpr size_t kVpcNameBytesMax = 256;
constexpr const char* kRanges = "allowedIpCidrRanges";
constexpr const char* kEnforcements[] = {bucket_config::kServerKeysMember,
                                         bucket_config::kKmsKeysMember,
                                         bucket_config::kCustomerKeysMember};

Result<Json> ranges_in(const Json& source, size_t& count) {
  TRY_ASSIGN(const std::vector<std::string> ranges, texts_in(source, kRanges));
  count += ranges.size();
  if (count > kRangesMax) return invalid("An IP filter has at most 200 ranges.");
  for (const std::string& range : ranges) {
    if (range.size() <= kRangeBytesMax && parse_network(range)) continue;
    return invalid("'" + range.substr(0, kRangeBytesMax) + "' is no range of IP addresses.");
  }
  return Json(ranges);
}

// Validates an ipFilter and returns only its known members.
Result<Json> checked_filter(const Json& stated) {
  Json filter = {{"mode", text_in(stated, "mode")}};
  if (filter["mode"] != "Enabled" && filter["mode"] != "Disabled") {
    return invalid("Invalid value for the mode of ipFilter: Enabled or Disabled.");
  }
  for (const char* name : {"allowAllServiceAgentAccess", "allowCrossOrgVpcs"}) {
    TRY_ASSIGN(const std::optional<bool> flag, flag_in(stated, name));
    if (flag) filter[name] = *flag;
  }
  size_t count = 0;
  TRY_ASSIGN(const Json open, object_in(stated, "publicNetworkSource"));
  if (!open.is_null()) {
    TRY_ASSIGN(filter["publicNetworkSource"][kRanges], ranges_in(open, count));
  }
  const Json networks = stated.value("vpcNetworkSources", Json());
  if ((!networks.is_null() && !networks.is_array()) || networks.size() > kVpcNetworksMax) {
    return invalid("Invalid value for vpcNetworkSources: it is a list of up to 25 networks.");
  }
  for (const Json& source : networks) {
    const std::string name = text_in(source, "network");
    if (!name.starts_with("projects/") || name.size() > kVpcNameBytesMax) {
      return invalid("A network is named projects/PROJECT/global/networks/NAME.");
    }
    Json kept = {{"network", name}};
    TRY_ASSIGN(kept[kRanges], ranges_in(source, count));
    filter["vpcNetworkSources"].push_back(std::move(kept));
  }
  return filter;
}

Status apply_ip_filter(const Json& document, Json& own) {
  if (!document.contains(bucket_config::kIpFilterMember)) return {};
  TRY_ASSIGN(const Json stated, object_in(document, bucket_config::kIpFilterMember));
  Json merged = own.value(bucket_config::kIpFilterMember, Json::object());
  own.erase(bucket_config::kIpFilterMember);
  if (stated.empty()) return {};
  merged.merge_patch(stated);
  TRY_ASSIGN(own[bucket_config::kIpFilterMember], checked_filter(merged));
  return {};
}

bool is_restricted(const Json& own, const char* name) {
  return text_in(own.value(name, Json()), "restrictionMode") == "FullyRestricted";
}

Status apply_enforcement(const Json& document, object::WallTime now, Json& own) {
  if (!document.contains("encryption")) return {};
  TRY_ASSIGN(const Json encryption, object_in(document, "encryption"));
  for (const char* name : kEnforcements) {
    // `"encryption": null` is how clients clear the default key.
    if (!encryption.contains(name)) continue;
    TRY_ASSIGN(const Json stated, object_in(encryption, name));
    const Json mode = stated.is_null() ? Json() : stated.value("restrictionMode", Json());
    if (mode.is_null()) {
      own.erase(name);
    } else if (mode == "NotRestricted") {
      own[name] = {{"restrictionMode", mode}};
    } else if (mode != "FullyRestricted") {
      return invalid("Invalid value for restrictionMode: NotRestricted or FullyRestricted.");
    } else if (!is_restricted(own, name)) {
      own[name] = {{"restrictionMode", mode}, {"effectiveTime", codec::format_iso8601(now)}};
    }
  }
  if (std::ranges::all_of(kEnforcements,
                          [&own](const char* name) { return is_restricted(own, name); })) {
    return invalid("At least one type of encryption must be allowed.");
  }
  return {};
}

}  // namespace

Status apply_guards(const Json& document, object::WallTime now, Json& own) {
  TRY(apply_ip_filter(document, own));
  return apply_enforcement(document, now, own);
}

void add_guards(const Json& own, Json& out) {
  if (own.contains(bucket_config::kIpFilterMember))
    out["ipFilter"] = own[bucket_config::kIpFilterMember];
  for (const char* name : kEnforcements) {
    if (own.contains(name)) out["encryption"][name] = own[name];
  }
}

}  // namespace strata::gcs
