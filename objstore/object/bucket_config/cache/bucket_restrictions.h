// BucketRestrictions: a bucket's IP filter and encryption enforcement. They are GCS settings, but
// apply to every API.
//
// Source: Cloud Storage's JSON API reference, "Buckets". Thread rule: immutable.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/network.h"
#include "common/base/result.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::bucket_config {

// JSON members of the kGoogle setting, which stores them as the JSON API shows them.
inline constexpr const char* kIpFilterMember = "ipFilter";
inline constexpr const char* kServerKeysMember = "googleManagedEncryptionEnforcementConfig";
inline constexpr const char* kKmsKeysMember = "customerManagedEncryptionEnforcementConfig";
inline constexpr const char* kCustomerKeysMember = "customerSuppliedEncryptionEnforcementConfig";

struct BucketRestrictions {
  std::optional<std::vector<Network>> networks;  // allowed client networks; absent: all
  bool no_server_keys = false;                   // and no objects in the clear
  bool no_kms_keys = false;
  bool no_customer_keys = false;

  // client: as RequestInfo has it. The server's own requests and its Unix sockets are on no
  // network, and pass.
  [[nodiscard]] bool admits(std::string_view client) const;
};

// Null: nothing is forbidden.
[[nodiscard]] std::shared_ptr<const BucketRestrictions> restrictions_of(
    const object::BucketSettings& settings);

}  // namespace strata::bucket_config
