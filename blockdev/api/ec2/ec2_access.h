// Authorizes an EC2 call on the resources that the operation table names for it.
#pragma once

#include "blockdev/api/ec2/ec2_operations.h"

namespace strata::cloud {

[[nodiscard]] Status check_ec2_access(const Ec2Call& call, const Ec2Operation& operation);

}  // namespace strata::cloud
