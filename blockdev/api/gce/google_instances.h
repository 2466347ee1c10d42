// Looks up instances by their Compute Engine names: the servers' hosts, and registered machines.
// Each is in every zone. Instances from EC2's RunInstances are not shown.
#pragma once

#include <string>
#include <vector>

#include "blockdev/api/gce/gce_call.h"
#include "blockdev/api/resources/cloud_instances.h"

namespace strata::cloud {

[[nodiscard]] Result<std::vector<CloudInstance>> google_instances(const GceCall& call);
// A host's name is adapted to Google's rules; other instances keep their registered name.
[[nodiscard]] std::string google_instance_name(const CloudInstance& instance);
// The name of the instance with that id.
[[nodiscard]] std::string instance_name_of(const GceCall& call, const std::string& id);
// notFound if the account has none of that name.
[[nodiscard]] Result<CloudInstance> find_google_instance(const GceCall& call,
                                                         const std::string& zone,
                                                         const std::string& name);

}  // namespace strata::cloud
