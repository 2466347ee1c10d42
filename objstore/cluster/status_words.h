// The status of a store on a cluster, for people. Each takes one whose `cluster` is set.
#pragma once

#include <string>

#include "objstore/replica/store.h"

namespace strata::cluster {

// "ready", and what must be known besides; or why it is not.
[[nodiscard]] std::string readiness_words(const replica::StoreStatus& store);
// For the start-up lines: "ceph:strata: HEALTH_OK, 3 of 3 drives up, ...".
[[nodiscard]] std::string summary_words(const replica::StoreStatus& store);

}  // namespace strata::cluster
