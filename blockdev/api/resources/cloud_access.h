// Authorizes calls of the disk APIs against IAM policies, with actions such as "ec2:CreateVolume"
// and "ebs:GetSnapshotBlock" on the ARNs of volumes, snapshots and instances.
//
// Source: service authorization reference, "Amazon EC2" and "Amazon Elastic Block Store". Thread
// rule: pure functions.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "blockdev/api/resources/cloud_metadata.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"

namespace strata::cloud {

// Values for policy conditions, besides the global condition keys.
struct ConditionKeys {
  const CloudTags* tags = nullptr;      // of the resource; null: it is new, or has none
  const CloudTags* new_tags = nullptr;  // from the request
  // Service-specific keys, in lower case: {"ec2:volumetype", "gp3"}.
  std::map<std::string, std::string, std::less<>> values;
};

// "arn:aws:ec2:REGION:ACCOUNT:volume/vol-..."; snapshots and images have no account.
[[nodiscard]] std::string cloud_arn(std::string_view region, std::string_view account,
                                    std::string_view kind, std::string_view id);

// kPermissionDenied with EC2's code, naming the action and the resource.
[[nodiscard]] Status check_cloud_access(const access::Caller& caller,
                                        const access::RequestInfo& connection,
                                        std::string_view action, std::string_view arn,
                                        const ConditionKeys& info = {});

}  // namespace strata::cloud
