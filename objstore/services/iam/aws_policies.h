// The AWS managed policies that are relevant to Strata. Every account can attach them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "objstore/services/iam/entities.h"

namespace strata::iam {

// By ARN ("arn:aws:iam::aws:policy/AmazonS3FullAccess"); null for others.
[[nodiscard]] const ManagedPolicy* aws_policy(std::string_view arn);
[[nodiscard]] const std::vector<ManagedPolicy>& aws_policies();
// The ARN that a policy of this name has, if it exists. MinIO's names give the nearest equivalent.
[[nodiscard]] std::string aws_policy_arn(std::string_view name);

}  // namespace strata::iam
