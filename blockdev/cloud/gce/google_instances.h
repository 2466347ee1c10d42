// Instances by the names that Google's clients know them by: the servers' hosts, and machines that
// registered. Each is in every zone. Those of EC2's RunInstances are not Google's.
#pragma once

#include <string>
#include <vector>

#include "blockdev/cloud/disks/cloud_instances.h"
#include "blockdev/cloud/gce/gce_call.h"

namespace strata::cloud {

[[nodiscard]] Result<std::vector<CloudInstance>> google_instances(const GceCall& call);
// Of a host as Google could have given it; of others as they registered.
[[nodiscard]] std::string google_instance_name(const CloudInstance& instance);
// The name of the one with that id.
[[nodiscard]] std::string instance_called(const GceCall& call, const std::string& id);
// notFound if the account has none of that name.
[[nodiscard]] Result<CloudInstance> find_google_instance(const GceCall& call,
                                                         const std::string& zone,
                                                         const std::string& name);

}  // namespace strata::cloud
