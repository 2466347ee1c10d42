// fake-gcs-server's seed: a folder whose subfolders are buckets.
#pragma once

#include <string>

namespace strata::app {

// An --init document that makes each subfolder of `seed` a bucket; empty if there is none.
[[nodiscard]] std::string seed_document(const std::string& seed);

}  // namespace strata::app
