// Whether policies allow a call of EC2's, by what the table of operations says that it is done to.
#pragma once

#include "blockdev/cloud/ec2/ec2_operations.h"

namespace strata::cloud {

[[nodiscard]] Status check_ec2_access(const Ec2Call& call, const Ec2Operation& operation);

}  // namespace strata::cloud
