// A bucket's managed folders, which are kept among its settings. Pure functions, safe from any
// thread.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::gcs {

struct ManagedFolder {
  std::string name;     // ends in a slash
  std::string created;  // in RFC 3339
};

// Sorted by name.
[[nodiscard]] std::vector<ManagedFolder> managed_folders_of(const object::BucketSettings& settings);
// kAlreadyExists for a duplicate; `invalid` if the bucket has reached its folder limit.
[[nodiscard]] Status add_managed_folder(object::BucketSettings& settings,
                                        const ManagedFolder& folder);
// False if the folder does not exist.
[[nodiscard]] bool remove_managed_folder(object::BucketSettings& settings, const std::string& name);

}  // namespace strata::gcs
