// Request parsing and XML writers shared by EC2's instance calls.
//
// Thread rule: as the call.
#pragma once

#include <string>
#include <vector>

#include "blockdev/api/ec2/ec2_call.h"

namespace strata::cloud {

// Parses RunInstances: the image's disks, as the call's mappings change them.
[[nodiscard]] Result<LaunchSpec> launch_spec(const Ec2Call& call);

// Includes transitional states; see CloudDeps::state_delay.
void write_instance_state(const Ec2Call& call, const char* element, const CloudInstance& instance);
// The body of a RunInstances response. ids: instances that were launched together.
[[nodiscard]] Status write_launched(const Ec2Call& call, const std::vector<std::string>& ids);

}  // namespace strata::cloud
