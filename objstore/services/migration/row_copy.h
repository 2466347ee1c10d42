// Compares, copies and removes single rows, with their blobs, during a migration.
//
// Reference arguments outlive the tasks.
#pragma once

#include <optional>
#include <string>

#include "objstore/services/migration/body_copy.h"

namespace strata::migration {

// The row's placement; empty for the transient state of running servers, which is not migrated.
[[nodiscard]] std::string placement_of_row(std::string_view key);

// Whether the rows are equal apart from their store-specific blob ids.
[[nodiscard]] Result<bool> same_row(const store::Row& source, const store::Row& target);

// Whether the row is copied and removed with its version set (version_set_copy.h), and not by the
// functions below.
[[nodiscard]] Result<bool> copied_with_version_set(const store::Row& row);

// Puts the row into the target, replacing `before` if there is one.
[[nodiscard]] async::Task<Status> copy_row(Stores stores, const store::Row& row,
                                           const std::optional<store::Row>& before);
// Removes from the target a row that the source no longer has.
[[nodiscard]] async::Task<Status> remove_row(Stores stores, const store::Row& row);

}  // namespace strata::migration
