// Reads the restrictions from a bucket's GCS settings and matches client addresses.
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "common/base/codec/json_reader.h"

namespace strata::bucket_config {

namespace {

using GuardJson = nlohmann::json;

// Returns JSON null for a missing member.
const GuardJson& guard_member(const GuardJson& object, const char* name) {
  static const GuardJson kNothing;
  const auto found = object.find(name);
  return found == object.end() ? kNothing : *found;
}

void add_networks(const GuardJson& source, std::vector<Network>& networks) {
  for (const GuardJson& range : guard_member(source, "allowedIpCidrRanges")) {
    if (!range.is_string()) continue;
    if (const auto network = parse_network(range.get_ref<const std::string&>())) {
      networks.push_back(*network);
    }
  }
}

}  // namespace

bool BucketRestrictions::admits(std::string_view client) const {
  if (!networks || client.empty() || client == "unix") return true;
  return std::ranges::any_of(*networks,
                             [client](const Network& one) { return one.contains(client); });
}

std::shared_ptr<const BucketRestrictions> restrictions_of(const object::BucketSettings& settings) {
  const std::string* const text = settings.find(object::BucketSetting::kGoogle);
  if (text == nullptr) return nullptr;
  const GuardJson own = codec::json_or_null(*text, codec::kOwnJson);
  BucketRestrictions restrictions;
  const GuardJson& filter = guard_member(own, kIpFilterMember);
  if (guard_member(filter, "mode") == "Enabled") {
    add_networks(guard_member(filter, "publicNetworkSource"), restrictions.networks.emplace());
    // A request does not identify its VPC network, so only its address is matched.
    for (const GuardJson& source : guard_member(filter, "vpcNetworkSources")) {
      add_networks(source, *restrictions.networks);
    }
  }
  const auto restricted = [&own](const char* name) {
    return guard_member(guard_member(own, name), "restrictionMode") == "FullyRestricted";
  };
  restrictions.no_server_keys = restricted(kServerKeysMember);
  restrictions.no_kms_keys = restricted(kKmsKeysMember);
  restrictions.no_customer_keys = restricted(kCustomerKeysMember);
  const bool any = restrictions.networks || restrictions.no_server_keys ||
                   restrictions.no_kms_keys || restrictions.no_customer_keys;
  return any ? std::make_shared<const BucketRestrictions>(std::move(restrictions)) : nullptr;
}

}  // namespace strata::bucket_config
