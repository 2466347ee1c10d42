// The parameters of ObjectStore::wipe.
#pragma once

#include <functional>
#include <string>

#include "objstore/object/records/row_keys.h"

namespace strata::object {

struct WipeRequest {
  // Selects the buckets, objects and metadata records to keep.
  std::function<bool(const rows::RowName& name)> keeps;
  // Returns the same string for placements whose rows may be deleted in one commit.
  std::function<std::string(const std::string& placement)> group_of;
  // If set, it runs in place of the removal: while all buckets are locked, and none is cached.
  std::function<async::Task<Status>()> replace{};
};

}  // namespace strata::object
