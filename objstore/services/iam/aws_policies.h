// The AWS managed policies that are relevant to Strata. Every account can attach them.
#pragma once

#include <string_view>
#include <vector>

#include "objstore/services/iam/entities.h"

namespace strata::iam {

// By ARN ("arn:aws:iam::aws:policy/AmazonS3FullAccess"); null for others.
[[nodiscard]] const ManagedPolicy* aws_policy(std::string_view arn);
[[nodiscard]] const std::vector<ManagedPolicy>& aws_policies();

}  // namespace strata::iam
