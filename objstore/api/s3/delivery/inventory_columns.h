// The columns of an inventory, and their values for a version.
//
// Source: Amazon S3 user guide, "Amazon S3 Inventory list". Thread rule: one task at a time.
#pragma once

#include <string>
#include <vector>

#include "common/base/table/table.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/object/bucket_config/inventory.h"

namespace strata::s3 {

// An empty table with the columns that the configuration asks for, named as in its format.
[[nodiscard]] table::Table inventory_table(const bucket_config::Inventory& inventory);

// Adds a row to such a table, and returns about how much memory it takes.
[[nodiscard]] size_t add_inventory_row(const Service& service, const api::Bucket& bucket,
                                       const object::ListedVersion& version, table::Table& rows);

}  // namespace strata::s3
