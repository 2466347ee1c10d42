// Formats the status of a Ceph store as text. StoreStatus::cluster must be set.
#pragma once

#include <string>

#include "objstore/store/store.h"

namespace strata::ceph_store {

// "ready" with any warnings, or the reason why the store is not ready.
[[nodiscard]] std::string readiness_text(const store::StoreStatus& store);
// For the start-up lines: "ceph:strata: HEALTH_OK, 3 of 3 drives up, ...".
[[nodiscard]] std::string summary_text(const store::StoreStatus& store);

}  // namespace strata::ceph_store
