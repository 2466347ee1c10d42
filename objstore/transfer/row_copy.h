// One row of a store, with the bodies that it names, in another store.
//
// What is passed by reference outlives the tasks.
#pragma once

#include <optional>
#include <string>

#include "objstore/transfer/body_copy.h"

namespace strata::transfer {

// Where a row lives; empty for what no transfer takes along: notes of running servers.
[[nodiscard]] std::string placement_of_row(std::string_view key);

// Whether the two say the same, apart from what their stores call the bodies.
[[nodiscard]] Result<bool> same_row(const replica::Row& source, const replica::Row& target);

// Whether the row is copied and removed with its family (family_copy.h), and not by what follows.
[[nodiscard]] Result<bool> goes_with_family(const replica::Row& row);

// Puts the row into the target, in the place of `before` if there is one.
[[nodiscard]] async::Task<Status> copy_row(Stores stores, const replica::Row& row,
                                           const std::optional<replica::Row>& before);
// A row that the source does not have any more.
[[nodiscard]] async::Task<Status> remove_row(Stores stores, const replica::Row& row);

}  // namespace strata::transfer
