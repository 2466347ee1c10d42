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

// In the order of their names.
[[nodiscard]] std::vector<ManagedFolder> managed_folders_of(const object::BucketSettings& settings);
// kAlreadyExists; invalid where the bucket has as many as it may have.
[[nodiscard]] Status add_managed_folder(object::BucketSettings& settings,
                                        const ManagedFolder& folder);
// False where it is not there.
[[nodiscard]] bool remove_managed_folder(object::BucketSettings& settings, const std::string& name);

}  // namespace strata::gcs
