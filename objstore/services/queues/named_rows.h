// The kinds of rows that have one row for each name, as records.
#pragma once

#include "common/runtime/records/record_store.h"
#include "objstore/services/queues/rows.h"

namespace strata::queues {

inline constexpr size_t kNamedRowsPerPage = 200;

// The store outlives the result.
[[nodiscard]] std::unique_ptr<records::RecordStore> make_named_rows(store::Store& store,
                                                                    RowKind kind);

// Removes all records but those whose value `keeps` accepts. kBusy if one changes meanwhile.
// `named` outlives the task.
[[nodiscard]] async::Task<Status> remove_named_rows(
    records::RecordStore& named, std::function<bool(const std::string& value)> keeps);

}  // namespace strata::queues
