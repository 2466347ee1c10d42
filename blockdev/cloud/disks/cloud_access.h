// Whether policies allow a call of the clouds' APIs: actions as "ec2:CreateVolume" and
// "ebs:GetSnapshotBlock", on the ARNs that AWS gives volumes, snapshots and instances.
//
// Source: service authorization reference, "Amazon EC2" and "Amazon Elastic Block Store". Thread
// rule: pure functions.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "blockdev/cloud/disks/cloud_note.h"
#include "common/access/caller.h"
#include "common/access/global_context.h"

namespace strata::cloud {

// What conditions may ask about besides the keys of every service.
struct CloudFacts {
  const CloudTags* tags = nullptr;      // of what is there; null: it is new, or has none
  const CloudTags* new_tags = nullptr;  // that the call gives
  // Of the service's own keys, in lower case: {"ec2:volumetype", "gp3"}.
  std::map<std::string, std::string, std::less<>> values;
};

// "arn:aws:ec2:REGION:ACCOUNT:volume/vol-..."; snapshots and images have no account.
[[nodiscard]] std::string cloud_arn(std::string_view region, std::string_view account,
                                    std::string_view kind, std::string_view id);

// kPermissionDenied with EC2's code, naming the action and the resource.
[[nodiscard]] Status check_cloud_access(const access::Caller& caller,
                                        const access::RequestFacts& connection,
                                        std::string_view action, std::string_view arn,
                                        const CloudFacts& facts = {});

}  // namespace strata::cloud
